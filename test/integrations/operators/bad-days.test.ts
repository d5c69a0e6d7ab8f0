// Runs the operator failure tests on the in-memory broker.
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { brokerInMemory } from "../../../src/integrations/nats/stand-in.ts";
import { badDays } from "./bad-days.ts";

badDays("in memory", brokerInMemory(systemClock));
