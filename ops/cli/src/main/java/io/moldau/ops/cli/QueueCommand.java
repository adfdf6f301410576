package io.moldau.ops.cli;

import picocli.CommandLine.Command;

/// `moldau queue`
@Command(
        name = "queue",
        description = "Works with share groups as work queues.",
        footer = {"", "Examples:", "  moldau queue status workers", "  moldau queue redrive workers --dry-run"})
final class QueueCommand {}
