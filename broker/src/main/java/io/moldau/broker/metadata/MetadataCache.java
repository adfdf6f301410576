package io.moldau.broker.metadata;

import io.moldau.common.time.Timer;
import io.moldau.common.time.TimerTask;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The newest metadata image of this node. The loader writes, anyone reads.
///
/// Requests whose effect others must see may wait here for the image that shows it: as many as there are requests in
/// progress, each until its deadline.
public final class MetadataCache implements MetadataPublisher {

    private final Timer timer;
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
    private volatile MetadataImage image = MetadataImage.EMPTY;

    /// The newest image that all publishers have acted on.
    private volatile MetadataImage published = MetadataImage.EMPTY;

    public MetadataCache(Timer timer) {
        this.timer = timer;
    }

    public MetadataImage image() {
        return image;
    }

    /// The image that the publishers are acting on; null if they are done.
    public @Nullable MetadataImage beingPublished() {
        MetadataImage now = image;
        return now == published ? null : now;
    }

    /// Calls back once, when an image that fits is in force or, at the deadline, with whatever there is.
    ///
    /// @param action runs on the caller's, the loader's or the timer's thread: it must not block
    public void whenImage(Predicate<MetadataImage> fits, long deadlineNanos, Consumer<MetadataImage> action) {
        MetadataImage now = image;
        if (now == published && fits.test(now)) {
            action.accept(now);
            return;
        }
        Wait wait = new Wait(fits, action);
        waits.add(wait);
        wait.expiry = timer.schedule(deadlineNanos, () -> complete(wait));
        // An image may have come between the first look and the entry in the queue.
        now = image;
        if (now == published && fits.test(now)) {
            complete(wait);
        }
    }

    @Override
    public String name() {
        return "metadata cache";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        image = newImage;
    }

    /// Tells those who wait. Its own publisher, the last of all, so that whoever waits sees partitions in place and not
    /// only metadata.
    public MetadataPublisher notifier() {
        return new MetadataPublisher() {
            @Override
            public String name() {
                return "metadata waits";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
                published = newImage;
                for (Wait wait : waits) {
                    if (wait.fits.test(newImage)) {
                        complete(wait);
                    }
                }
            }
        };
    }

    private void complete(Wait wait) {
        if (wait.done.compareAndSet(false, true)) {
            waits.remove(wait);
            TimerTask expiry = wait.expiry;
            if (expiry != null) {
                expiry.cancel();
            }
            wait.action.accept(image);
        }
    }

    private static final class Wait {
        final Predicate<MetadataImage> fits;
        final Consumer<MetadataImage> action;
        final AtomicBoolean done = new AtomicBoolean();
        volatile @Nullable TimerTask expiry;

        Wait(Predicate<MetadataImage> fits, Consumer<MetadataImage> action) {
            this.fits = fits;
            this.action = action;
        }
    }
}
