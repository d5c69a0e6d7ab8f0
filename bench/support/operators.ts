// Benchmark process that runs operator-kit operators with 20 resources each, so their CPU time is not the bot's.

import { seed } from "../../demo/fakes/operators/fake.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openNats } from "../../src/integrations/nats/broker.ts";
import { sampleOperator } from "../../src/operator-kit/sample.ts";
import { type Served, serveOn } from "../../src/operator-kit/serve.ts";
import { detailOf, servePart } from "./serve-part.ts";

await servePart(async () => {
  const { url, count } = detailOf<{ readonly url: string; readonly count: number }>();
  const broker = openNats({ url, privateAddresses: true });
  const operator = sampleOperator(systemClock.now);
  const served: Served[] = [];
  for (let index = 0; index < count; index += 1) {
    const name = `operator-${index}`;
    served.push(await serveOn({ name, operators: [operator], broker, clock: systemClock, log: console }));
    const names = Array.from({ length: 20 }, (_, one) => `export-${one}-of-${index}`);
    const specs = Object.fromEntries(names.map((one) => [one, { table: "shop.orders", seconds: 0 }]));
    await seed({ broker, title: "Operators" }, { name, operator, specs });
  }
  return { facts: {}, stop: () => Promise.all(served.map((one) => one.stop())).then(() => broker.close()) };
});
