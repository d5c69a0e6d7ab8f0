// Measures the CPU time of `status` and of a vote with fifty closed and ten open incidents, against none.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { makeDispatch } from "../src/app/dispatch.ts";
import { toPersonRef } from "../src/core/person.ts";
import { isRefusal } from "../src/core/refusal.ts";
import { systemClock } from "../src/core/time/system-clock.ts";
import { openIncident } from "../src/features/incidents/model/open.ts";
import { storeIncidentStep } from "../src/features/incidents/record/store-step.ts";
import { openClusters } from "../src/integrations/kubernetes/clusters.ts";
import type { BenchOptions } from "./benchmark.ts";
import { timeDecidingVote } from "./decide.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import {
  accountOf,
  type BenchDispatch,
  configIn,
  openBenchDispatch,
  requesterIds,
  silent,
} from "./support/dispatch.ts";
import { sampleCluster } from "./support/sample-cluster.ts";
import { inTemporaryDirectory } from "./temporary.ts";

export function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => {
    const kubeconfig = join(directory, "kubeconfig");
    const cluster = await sampleCluster(kubeconfig);
    const clusters = await openClusters({
      clusters: configIn(directory, kubeconfig).clusters,
      clock: systemClock,
      random: randomBytes,
      log: silent,
      version: "bench",
      secretTagKey: randomBytes(32),
    });
    clusters.start();
    await clusters.whenWarm();
    const none = await openBenchDispatch(join(directory, "none"), { kubeconfig, clusters });
    const sixty = await openBenchDispatch(join(directory, "sixty"), { kubeconfig, clusters });
    await fill(sixty);
    const compared = async (
      what: string,
      each: number,
      work: (benchDispatch: BenchDispatch, round: number) => Promise<unknown>,
    ): Promise<Figure[]> => {
      const took = new Map<BenchDispatch, number[]>([
        [none, []],
        [sixty, []],
      ]);
      for (let round = 0; round < (quick ? 60 : 300); round += 1)
        for (const benchDispatch of round % 2 === 0 ? [none, sixty] : [sixty, none]) {
          const before = process.cpuUsage();
          await work(benchDispatch, round);
          const { user, system } = process.cpuUsage(before);
          took.get(benchDispatch)?.push((user + system) / 1_000 / each);
        }
      const [without = [], within = []] = took.values();
      return [
        { name: `incidents.${what}.cpu`, value: median(within), unit: "ms" },
        {
          name: `incidents.${what}.against-none`,
          value: medianRatio(within, without),
          unit: "ratio",
          bound: atMost(1.5),
          decides: true,
        },
      ];
    };
    const figures = [
      ...(await compared("status", requesterIds.length, askStatus)),
      ...(await compared("vote", 2, timeDecidingVote)),
    ];
    await Promise.all([none.close(), sixty.close(), clusters.close()]);
    await cluster.stop();
    return figures;
  });
}

/** Each with a timeline of a hundred entries; every tenth is private. */
async function fill({ deps, store }: BenchDispatch): Promise<void> {
  const actor = await deps.people.person("U0BENCH00");
  assert.ok(!isRefusal(actor));
  const occasion = { by: toPersonRef(actor), now: Date.now(), config: deps.config.incidents };
  const happened = Array.from({ length: 100 }, (_, index) => ({ kind: "note", text: `Note ${index}` }) as const);
  for (let number = 1; number <= 60; number += 1) {
    const service = { cluster: "production", namespace: "shop", name: number === 59 ? "checkout" : `app-${number}` };
    const { incident: opened } = openIncident(
      `inc-${number}`,
      { title: "It fails", service, announcedIn: "C0PAYMENT", isPrivate: number % 10 === 0 },
      occasion,
    );
    const ended = number <= 50 ? ({ state: "resolved", endedAt: occasion.now } as const) : {};
    const incident = { ...opened, ...ended, room: { ...opened.room, channelId: `C0INC${number}` } };
    await store.transact((tx) => storeIncidentStep(deps, tx, { incident, happened }, { actor, before: null }));
  }
}

async function askStatus({ deps }: BenchDispatch, round: number): Promise<void> {
  const { surface } = makeDispatch(deps, { credentialsIn: async () => [] });
  for (const userId of requesterIds) {
    const origin = {
      account: accountOf(userId),
      channelId: "C0PAYMENT",
      threadTs: null,
      surface: "slash",
      deliveryKey: `slash:${round}:${userId}`,
    } as const;
    assert.equal((await surface.command({ origin, text: "status", document: null })).kind, "message");
  }
}
