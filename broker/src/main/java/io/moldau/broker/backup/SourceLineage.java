package io.moldau.broker.backup;

import io.moldau.common.Uuid;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.record.RestoreRecord;
import java.util.ArrayList;
import java.util.List;

/// Which sources of a store descend from which, by a restore or a recovery of the quorum. Each link is the name of an
/// empty object, `lineage/SOURCE/ANCESTOR`. It also shows that `SOURCE` uses the store before it has a cut.
public record SourceLineage(List<Link> links) {
    private static final String AREA = "lineage/";

    /// `source` began with the data of `ancestor`.
    public record Link(String source, String ancestor) {}

    /// What a cluster's metadata says about its own source.
    public static SourceLineage of(String source, RestoreRecord restore, List<Uuid> predecessors) {
        var links = new ArrayList<Link>();
        if (CutName.parse(restore.getCut()) instanceof CutName restored) {
            links.add(new Link(source, restored.source()));
        }
        predecessors.forEach(it -> links.add(new Link(source, it.toString())));
        return new SourceLineage(links);
    }

    static SourceLineage read(ObjectStore objects) throws StoreException {
        var links = new ArrayList<Link>();
        objects.forEach(AREA, entry -> {
            String[] names = entry.key().split("/", -1);
            if (names.length == 3) {
                links.add(new Link(names[1], names[2]));
            }
        });
        return new SourceLineage(links);
    }

    /// Adds the links that the store lacks.
    public void write(ObjectStore objects) throws StoreException {
        for (Link link : links) {
            String key = AREA + link.source() + "/" + link.ancestor();
            if (objects.list(key, "", 1).isEmpty()) {
                objects.put(key, new byte[0]);
            }
        }
    }

    List<String> ancestors(String source) {
        return links.stream()
                .filter(link -> link.source().equals(source))
                .map(Link::ancestor)
                .toList();
    }
}
