// Generates histories of one Deployment: how it was created, and what kubectl and the bot then did to it.
import * as fc from "fast-check";
import type { DeploymentParts } from "./fields-stage.ts";

export type Step =
  | { readonly kind: "apply"; readonly file: DeploymentParts; readonly flags: string; readonly isUndone: boolean }
  | { readonly kind: "kubectl apply"; readonly file: DeploymentParts; readonly flags: readonly string[] }
  | { readonly kind: "command"; readonly by: "bot" | "kubectl"; readonly words: string };

const variableName = fc.constantFrom("A", "B", "C");

const variable = fc.oneof(
  fc.record({ name: variableName, value: fc.constantFrom("1", "2") }),
  fc.record({ name: variableName, valueFrom: fc.constant({ fieldRef: { fieldPath: "metadata.name" } }) }),
);

const app = fc.record(
  {
    image: fc.constantFrom("app:1", "app:2", "app:3"),
    env: fc.uniqueArray(variable, { selector: ({ name }) => name, minLength: 1 }),
    ports: fc.subarray([{ containerPort: 80 }, { containerPort: 81 }], { minLength: 1 }),
    resources: fc.constantFrom({ limits: { cpu: "1" } }, { requests: { memory: "1Mi" } }),
    readinessProbe: fc.constantFrom({ tcpSocket: { port: 80 } }, { httpGet: { port: 80 } }),
  },
  { requiredKeys: ["image"] },
);

const spec = fc.record(
  {
    replicas: fc.constantFrom(0, 2),
    strategy: fc.constantFrom({ type: "Recreate" }, { rollingUpdate: { maxSurge: 1 } }),
  },
  { requiredKeys: [] },
);

const file: fc.Arbitrary<DeploymentParts> = fc.record({
  app,
  sidecars: fc.shuffledSubarray(["proxy", "logs"]),
  pod: fc.record({ serviceAccountName: fc.constant("default") }, { requiredKeys: [] }),
  spec,
});

const apply: fc.Arbitrary<Step> = fc.record({
  kind: fc.constant("apply"),
  file,
  flags: fc.constantFrom("", "", "", "--conflicts take"),
  isUndone: fc.constantFrom(false, false, true),
});

const kubectlApply: fc.Arbitrary<Step> = fc.record({
  kind: fc.constant("kubectl apply"),
  file,
  flags: fc.constantFrom([], ["--server-side", "--force-conflicts"]),
});

const setEnv = fc.constantFrom("A=3", "B=3", "DEBUG=1").map((value) => `set env NAME ${value} -c app`);
const command = (by: "bot" | "kubectl", words: fc.Arbitrary<string>): fc.Arbitrary<Step> =>
  words.map((text) => ({ kind: "command", by, words: text }));

const other = fc.oneof(
  kubectlApply,
  kubectlApply,
  command("bot", setEnv),
  command("bot", fc.constant("scale NAME 3")),
  command("bot", fc.constant("rollback NAME")),
  command("kubectl", fc.oneof(setEnv, fc.constant("scale NAME --replicas=3"))),
  command("kubectl", fc.constant("rollout undo NAME")),
);

/** Up to three other changes come before each apply of the bot. */
const round = fc.tuple(fc.array(other, { maxLength: 3 }), apply).map(([others, last]) => [...others, last]);

export const histories = fc.record({
  first: file,
  createdBy: fc.constantFrom(["create"], ["apply"], ["apply", "--server-side"]),
  steps: fc.array(round, { minLength: 3, maxLength: 4 }).map((rounds) => rounds.flat()),
});
