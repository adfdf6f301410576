package io.moldau.metadata.controller;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecord;
import java.util.List;

/// What somebody had changed, once it is committed.
///
/// @param by whose request it was
/// @param operation as [ControllerMetrics#operationDone] names it
public record MetadataChange(
        ControllerContext by,
        String operation,
        MetadataImage before,
        MetadataImage after,
        List<MetadataRecord> records) {}
