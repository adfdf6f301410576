package io.moldau.log.store;

import java.util.Random;

class SimulatedStoreTest extends StoreContract {

    private final SimulatedStore store = new SimulatedStore("memory", new Random(1), () -> 0, Runnable::run);

    @Override
    protected ObjectStore store() {
        return store;
    }
}
