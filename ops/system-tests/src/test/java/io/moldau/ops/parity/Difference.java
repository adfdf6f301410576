package io.moldau.ops.parity;

/// An observation with its value on each side.
record Difference(String observation, String reference, String moldau) {

    /// As the first cells of a row in `docs/parity.md`.
    @Override
    public String toString() {
        return "| `" + observation + "` | `" + reference + "` | `" + moldau + "` |";
    }
}
