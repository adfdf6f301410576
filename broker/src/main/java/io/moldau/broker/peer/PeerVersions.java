package io.moldau.broker.peer;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.VersionRange;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What another node serves on one connection, from its ApiVersions response. A node closes the connection at a
/// key or version that it does not know, and with it fails all other requests there, so these are never sent.
public final class PeerVersions {

    /// The first version that names features whose lowest level is 0. Every release serves it.
    public static final short REQUEST_VERSION = 4;

    private static final int KEYS =
            Stream.of(ApiKey.values()).mapToInt(ApiKey::id).max().orElseThrow() + 1;

    /// By API key; null where it is not served.
    private final @Nullable VersionRange[] apis = new VersionRange[KEYS];
    private final int highestLevel;

    public PeerVersions(ApiVersionsResponseData response) {
        for (ApiVersionsResponseData.ApiVersion api : response.apiKeys()) {
            if (api.apiKey() >= 0 && api.apiKey() < KEYS) {
                apis[api.apiKey()] = new VersionRange(api.minVersion(), api.maxVersion());
            }
        }
        int level = 0;
        for (ApiVersionsResponseData.SupportedFeatureKey feature : response.supportedFeatures()) {
            if (feature.name().equals(MoldauVersion.FEATURE)) {
                level = feature.maxVersion();
            }
        }
        this.highestLevel = level;
    }

    public static ApiVersionsRequestData request() {
        return new ApiVersionsRequestData()
                .setClientSoftwareName("moldau")
                .setClientSoftwareVersion("level-" + MoldauVersion.LATEST.level());
    }

    /// The highest version up to the wanted one that both nodes have.
    ///
    /// @throws ApiException with UNSUPPORTED_VERSION if there is none
    public short choose(ApiKey api, short wanted) {
        VersionRange served = apis[api.id()];
        if (served == null) {
            throw new ApiException(Errors.UNSUPPORTED_VERSION, "it does not serve " + api + " on this listener");
        }
        short version = (short) Math.min(wanted, served.max());
        if (version < served.min() || version < api.lowestVersion()) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    "it serves " + api + " in versions " + served.min() + " to " + served.max()
                            + ", and this node sends " + api.lowestVersion() + " to " + wanted
                            + "; upgrade one release at a time");
        }
        return version;
    }

    /// The nodes' own requests have no version but the level of `moldau.version` that their content needs.
    ///
    /// @throws ApiException with UNSUPPORTED_VERSION if the other node's release is below it
    public void require(MoldauVersion needed) {
        if (highestLevel < needed.level()) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    "the request needs level " + needed.level() + " of " + MoldauVersion.FEATURE
                            + ", and the highest level of its release is " + highestLevel + "; upgrade that node");
        }
    }
}
