package io.moldau.broker.sasl;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.MessageDigestSpi;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.AlgorithmParameterSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.MacSpi;

/// Counts what one thread hashes, by standing before the JVM's own providers: what a login costs is that.
final class CountedHashing implements AutoCloseable {

    private static final String NAME = "counted hashing";

    private final Thread counted = Thread.currentThread();
    private final Map<String, Integer> calls = new TreeMap<>();

    CountedHashing() {
        Security.insertProviderAt(new Counting(), 1);
    }

    /// What the work hashes: how many bytes, and how often a hash was finished, by algorithm.
    Map<String, Integer> of(Supplier<?> work) {
        calls.clear();
        var _ = work.get();
        return new HashMap<>(calls);
    }

    private void count(String what, int amount) {
        if (Thread.currentThread() == counted) {
            calls.merge(what, amount, Integer::sum);
        }
    }

    @Override
    public void close() {
        Security.removeProvider(NAME);
    }

    private final class Counting extends Provider {
        private static final long serialVersionUID = 1;

        Counting() {
            super(NAME, "1", "for tests");
            for (String hash : new String[] {"SHA-256", "SHA-512"}) {
                putService(new Service(this, "MessageDigest", hash, "-", null, null) {
                    @Override
                    public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                        return new Digest(hash);
                    }
                });
                String mac = "Hmac" + hash.replace("-", "");
                putService(new Service(this, "Mac", mac, "-", null, null) {
                    @Override
                    public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                        return new CountedMac(mac);
                    }
                });
            }
        }
    }

    private final class Digest extends MessageDigestSpi {
        private final java.security.MessageDigest real;

        Digest(String name) throws NoSuchAlgorithmException {
            try {
                real = java.security.MessageDigest.getInstance(name, "SUN");
            } catch (GeneralSecurityException e) {
                throw new NoSuchAlgorithmException(e);
            }
        }

        @Override
        protected void engineUpdate(byte input) {
            count(real.getAlgorithm() + " bytes", 1);
            real.update(input);
        }

        @Override
        protected void engineUpdate(byte[] input, int offset, int length) {
            count(real.getAlgorithm() + " bytes", length);
            real.update(input, offset, length);
        }

        @Override
        protected byte[] engineDigest() {
            count(real.getAlgorithm(), 1);
            return real.digest();
        }

        @Override
        protected void engineReset() {
            real.reset();
        }
    }

    private final class CountedMac extends MacSpi {
        private final Mac real;

        CountedMac(String name) throws NoSuchAlgorithmException {
            try {
                real = Mac.getInstance(name, "SunJCE");
            } catch (GeneralSecurityException e) {
                throw new NoSuchAlgorithmException(e);
            }
        }

        @Override
        protected int engineGetMacLength() {
            return real.getMacLength();
        }

        @Override
        protected void engineInit(Key key, AlgorithmParameterSpec parameters)
                throws InvalidKeyException, InvalidAlgorithmParameterException {
            count(real.getAlgorithm() + " keys", 1);
            real.init(key, parameters);
        }

        @Override
        protected void engineUpdate(byte input) {
            count(real.getAlgorithm() + " bytes", 1);
            real.update(input);
        }

        @Override
        protected void engineUpdate(byte[] input, int offset, int length) {
            count(real.getAlgorithm() + " bytes", length);
            real.update(input, offset, length);
        }

        @Override
        protected void engineUpdate(ByteBuffer input) {
            count(real.getAlgorithm() + " bytes", input.remaining());
            real.update(input);
        }

        @Override
        protected byte[] engineDoFinal() {
            count(real.getAlgorithm(), 1);
            return real.doFinal();
        }

        @Override
        protected void engineReset() {
            real.reset();
        }
    }
}
