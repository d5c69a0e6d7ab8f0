// Runs the operator failure tests on the in-memory broker.

import { brokerInMemory } from "../../../demo/fakes/nats/fake.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { operatorFailureTests } from "./failures.ts";

operatorFailureTests("in memory", brokerInMemory(systemClock));
