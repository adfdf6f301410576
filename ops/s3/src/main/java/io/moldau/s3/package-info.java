/// The object store on S3. A node loads this package, and the AWS SDK, only when it uses such a store.
@NullMarked
package io.moldau.s3;

import org.jspecify.annotations.NullMarked;
