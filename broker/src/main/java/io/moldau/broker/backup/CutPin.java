package io.moldau.broker.backup;

import io.moldau.common.MoldauVersion;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedCut;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A restore's own copy of its cut. [BackupPruning] keeps the objects that it refers to. Every method blocks.
///
/// @param restorer the incarnation of the cluster that restores
public record CutPin(BackupStore store, CutName name, String restorer) {
    private static final Logger LOG = LoggerFactory.getLogger(CutPin.class);

    private String key() {
        return BackupStore.RESTORING + name.path() + "-" + restorer;
    }

    /// A restore needs only read access, so it continues without the pin if the store refuses that.
    ///
    /// @throws StoreException if a prune has deleted the cut, and so may have missed the pin
    public void write(SavedCut cut, MoldauVersion level) throws StoreException {
        try {
            store.write(key(), cut, level);
        } catch (StoreException e) {
            LOG.warn("Cannot pin the cut, so do not prune until the restore is open: {}", e.getMessage());
        }
        if (!store.exists(BackupStore.CUTS, name)) {
            delete();
            throw new StoreException(
                    Kind.NOT_FOUND,
                    "The cut of " + Instant.ofEpochMilli(name.timeMs()) + " was just pruned. Restore another one.");
        }
    }

    /// The cut, also after it has been pruned.
    public SavedCut read() throws StoreException {
        try {
            return store.read(name);
        } catch (StoreException e) {
            if (e.kind() != Kind.NOT_FOUND || store.objects().list(key(), "", 1).isEmpty()) {
                throw e;
            }
            return store.read(key());
        }
    }

    public void delete() {
        try {
            store.objects().delete(List.of(key()));
        } catch (StoreException e) {
            LOG.warn("Cannot delete '{}', and prune keeps its records until you do: {}", key(), e.getMessage());
        }
    }
}
