// For the demo: runs the kit's sample operator on an in-memory broker, registered and with three resources.

import { digestOf } from "../../../src/core/json/digest.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { bucket, changeRegistry, storeSchema } from "../../../src/integrations/operators/registry.ts";
import type { Connected } from "../../../src/integrations/system/over-nats.ts";
import { natsApiOf } from "../../../src/operator-kit/manifest.ts";
import type { Operator } from "../../../src/operator-kit/operator.ts";
import { type Command, commandLifeMs, protocol } from "../../../src/operator-kit/protocol.ts";
import { sampleOperator } from "../../../src/operator-kit/sample.ts";
import { serveOn } from "../../../src/operator-kit/serve.ts";
import { brokerInMemory } from "../nats/fake.ts";
import type { FakeNats } from "../system/fake.ts";

const specs: Readonly<Record<string, JsonObject>> = {
  "daily-customers": { table: "shop.customers", format: "csv", seconds: 0 },
  "nightly-orders": { table: "shop.orders", seconds: 0 },
  backfill: { table: "shop.order_items", seconds: 86_400 },
};

export async function fakeOperators(): Promise<FakeNats> {
  const broker = brokerInMemory(systemClock);
  const sample = sampleOperator(systemClock.now);
  // Last night's run failed for a reason that has passed, so that a re-run helps.
  const failure = {
    kind: "observed",
    runtime: "failed",
    says: "The table shop.orders was locked by a backup.",
  } as const;
  const operator: Operator = {
    ...sample,
    query: async (resource, handle, call) =>
      call.key === "seed-nightly-orders" ? failure : sample.query(resource, handle, call),
  };
  const { stop } = await serveOn({ name: "sample", operators: [operator], broker, clock: systemClock, log: console });
  await seed({ broker, title: "Operators" }, { name: "sample", operator, specs });
  return { broker, stop };
}

interface Seed {
  readonly name: string;
  readonly operator: Pick<Operator, "type" | "specSchema">;
  /** By the resources' names, in the workspace public. */
  readonly specs: Readonly<Record<string, JsonObject>>;
}

/** Creates the state that approved requests would have left. The operator must be serving. */
export async function seed(on: Connected, { name, operator: { type, specSchema }, specs }: Seed): Promise<void> {
  const { command, query } = natsApiOf(name, type);
  const meta = { owner: "data-team", description: "", tags: [] };
  const types = [
    {
      name: type,
      isRunnable: true,
      stream: command.stream,
      command: command.subject,
      query: query.subject,
      schema: digestOf(specSchema),
    },
  ];
  const claims = Object.fromEntries(
    Object.keys(specs).map((one) => [`public/${one}`, [name, type, `seed-${one}`] as const]),
  );
  await on.broker.makeBucket(bucket);
  await storeSchema(on, specSchema);
  await changeRegistry(on, (registry) => ({
    operators: [...registry.operators, { ...meta, name, version: "v1alpha", workspaces: [], types }],
    claims: { ...registry.claims, ...claims },
  }));
  for (const [one, spec] of Object.entries(specs)) {
    const sent: Command = {
      protocol,
      operator: name,
      type,
      workspace: "public",
      name: one,
      action: "apply",
      key: `seed-${one}`,
      after: "",
      expiresAt: systemClock.now() + commandLifeMs,
      resource: { ...meta, version: "v1beta", spec },
    };
    await on.broker.publish(command, sent.key, JSON.stringify(sent));
  }
}
