// Stories in which other changes, or other workloads' trouble, meet the change.
import { always, failing, type Story } from "./story.ts";

const badRelease = { web: (_at: number, revision: string) => failing(revision === "new" ? 0.3 : 0) };
const failsFrom =
  (second: number, share = 0.3) =>
  (at: number) =>
    failing(at >= second ? share : 0);
const variable = (at: number) => ({ at, kind: "Deployment", name: "web", what: "template" });
const settings = (at: number) => ({ at, kind: "ConfigMap", name: "settings", what: "changed" });
const scaled = (at: number, from: string, to: string) => ({ ...variable(at), what: "scaled", from, to });
const undone = { isBad: true, ends: "undone", says: /^Worse/ } as const;
const named = { ends: "told", says: /^Needs a look: .*, but another change may be the cause/ } as const;

export const together: readonly Story[] = [
  {
    name: "more memory for a single pod that is still killed after 25 s",
    replicas: 1,
    old: () => ({ readyAfter: 0, runs: [1_150, 25, 25], endsBy: "OOMKilled" }),
    fresh: () => ({ readyAfter: 0, runs: always(25), endsBy: "OOMKilled" }),
    isBad: true,
    ends: "kept",
    says: /^Not better: pods still restart, killed for memory/,
  },
  {
    name: "errors, while the watches have not begun",
    metrics: badRelease,
    hasWatchGap: true,
    ends: "told",
    says: /not all other changes are known/,
  },
  {
    name: "errors, after its database was stopped and started again",
    metrics: badRelease,
    writes: [
      { at: -1_100, kind: "StatefulSet", name: "db", what: "scaled", from: "1", to: "0" },
      { at: -400, kind: "StatefulSet", name: "db", what: "scaled", from: "0", to: "1" },
    ],
    ...undone,
  },
  { name: "errors, and then a colleague sets a variable", metrics: badRelease, writes: [variable(45)], ...undone },
  { name: "errors, and then its ConfigMap changes", metrics: badRelease, writes: [settings(80)], ...undone },
  {
    name: "crashes, and then a colleague sets a variable",
    fresh: () => ({ runs: always(1) }),
    writes: [variable(8)],
    ...undone,
  },
  { name: "errors, minutes after a variable that ran well", metrics: badRelease, writes: [variable(-200)], ...undone },
  {
    name: "crashes after 90 s, minutes after more replicas that ran well",
    fresh: () => ({ runs: always(90) }),
    writes: [scaled(-150, "1", "2")],
    ...undone,
  },
  {
    name: "crashes after 90 s, minutes after fewer replicas",
    fresh: () => ({ runs: always(90) }),
    writes: [scaled(-150, "6", "2")],
    ...named,
  },
  {
    name: "errors, beside an unrelated ConfigMap",
    metrics: badRelease,
    writes: [{ ...settings(2), name: "other" }],
    ...undone,
  },
  {
    name: "its ConfigMap is broken four minutes later",
    metrics: { web: failsFrom(270) },
    writes: [settings(240)],
    ...named,
  },
  { name: "a bad variable four minutes later", metrics: { web: failsFrom(245) }, writes: [variable(240)], ...named },
  {
    name: "its database is scaled to 0 four minutes later",
    metrics: { web: failsFrom(241) },
    writes: [{ at: 240, kind: "StatefulSet", name: "db", what: "scaled", to: "0" }],
    ...named,
  },
  {
    name: "what it calls gets a bad release",
    metrics: { web: failsFrom(130) },
    writes: [{ at: 120, kind: "Deployment", name: "db", what: "image" }],
    ...named,
  },
  {
    name: "its pods are the first to read a broken ConfigMap",
    fresh: () => ({ runs: always(1) }),
    writes: [settings(-900)],
    ...named,
  },
  {
    name: "a workload in another namespace fails in the same second",
    metrics: { web: failsFrom(240), mail: failsFrom(240) },
    ends: "told",
    says: /in another namespace began to fail at the same time/,
  },
  {
    name: "errors, while one in another namespace has failed for long",
    metrics: { ...badRelease, mail: failsFrom(-400) },
    ...undone,
  },
  {
    name: "0.9 % of 500 requests a second fail",
    metrics: { web: (at) => failing(at > 5 ? 0.009 : 0, 500) },
    isBad: true,
    ends: "told",
    says: /^Needs a look: errors rose from 0 % to 0\.\d+ %/,
  },
  {
    name: "8 % of its answers become 404",
    metrics: { web: (at) => failing(at > 5 ? 0.08 : 0, 100, 404) },
    isBad: true,
    ends: "kept",
    says: /^Since the change, answers with 4xx rose from 0 % to 8 %/,
  },
  {
    name: "a neighbour begins to fail",
    metrics: { web: () => failing(0), cart: failsFrom(10, 0.5) },
    isBad: true,
    ends: "kept",
    says: /^Since the change, another workload in its namespace has begun to fail/,
  },
];
