// Runs the broker contract on the in-memory broker.

import { brokerInMemory } from "../../../demo/fakes/nats/fake.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { brokerContract } from "../../contracts/broker.ts";

brokerContract("the broker in memory", brokerInMemory({ ...systemClock, wait: () => systemClock.wait(1) }));
