// Tests operators from Slack, on the in-memory broker.
import { test } from "node:test";
import { brokerInMemory } from "../../demo/fakes/nats/fake.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { operatorStory } from "../integrations/operators/story.ts";

test("operators from Slack", async (t) => {
  await operatorStory(t, {
    server: { url: "nats://nats.invalid" },
    broker: brokerInMemory(systemClock),
  });
});
