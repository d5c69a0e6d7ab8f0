// Runs the operator failure tests on the in-memory broker.
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { brokerInMemory } from "../../../src/integrations/nats/fake.ts";
import { operatorFailureTests } from "./failures.ts";

operatorFailureTests("in memory", brokerInMemory(systemClock));
