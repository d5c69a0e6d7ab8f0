// Tests that a process paused (SIGSTOP) between intent and send writes nothing after somebody else's change.
import { test } from "node:test";
import { pauseBeforeWrite } from "../support/paused-bot.ts";
import { shop } from "../support/scenario-steps.ts";

test("stopped between intent and send, overtaken by somebody else, and continued, it writes nothing", (t) =>
  pauseBeforeWrite(t, {
    meanwhile: ({ cluster }, name) => {
      const containers = [{ name, image: "registry.acme.example/shop/web:v3" }];
      cluster.objects.edit(shop(name), { spec: { template: { spec: { containers } } } });
    },
    ends: "approved change no longer fits. Nothing was written",
    writes: 0,
  }));
