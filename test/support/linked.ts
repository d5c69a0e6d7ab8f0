// Starts a test environment with signed-in users and only the rights that `countersign rbac` prints.
import type { TestContext } from "node:test";
import { parseAllDocuments } from "yaml";
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { Link } from "../../src/core/person.ts";
import type { People } from "../../src/core/ports/people.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { runCli } from "../cli/capture.ts";
import { ana, ben, startTestEnv, type TestEnv, type TestEnvOptions } from "./test-env.ts";

/** By member id; what is changed here counts from the next look on. */
export type Links = Map<string, Link>;

export function linkOf(email: string, groups: readonly string[] = []): Link {
  const [subject = ""] = email.split("@");
  const times = { linkedAt: 0, seenAt: 0, steppedUpAt: null };
  return { issuer: "https://idp.acme.example", subject, claims: { email }, groups, ...times };
}

/** Adds the links; the human, and who may vote, stay as the directory knows them. Of those in `lapsed` the groups are too old. */
export function linkedPeople(links: Links, lapsed: ReadonlySet<string> = new Set()): (directory: People) => People {
  return (directory) => ({
    ...directory,
    async person(userId) {
      const person = await directory.person(userId);
      const link = links.get(userId);
      if (isRefusal(person) || link === undefined) return person;
      return { ...person, link, ...(lapsed.has(userId) ? { isLapsed: true } : {}) };
    },
  });
}

/** `impersonation` for the demo's one cluster. */
export const withMapping = (text: string, more = ""): string =>
  text.replace(
    "    default: true\n",
    `    default: true
    impersonation:
      user: { claim: email, prefix: "oidc:" }
      groups: { from: idp, prefix: "oidc:", only: [readers, operators] }
${more}`,
  );

export interface LinkedTestEnv extends TestEnv {
  readonly links: Links;
  /** Member ids of those whose sign-in is too old. */
  readonly lapsed: Set<string>;
}

/** Ana and Ben have signed in, both in `readers`, who may view the namespace shop and nothing else. */
export async function startLinkedTestEnv(
  t: TestContext,
  options: Pick<TestEnvOptions, "config" | "imageTrouble" | "crashBackOffMs"> & {
    readonly rbac?: readonly string[];
  } = {},
): Promise<LinkedTestEnv> {
  const links: Links = new Map([
    [ana, linkOf("ana@acme.example", ["readers", "everybody"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  const lapsed = new Set<string>();
  const testEnv = await startTestEnv(t, {
    imageTrouble: options.imageTrouble,
    ...(options.crashBackOffMs && { crashBackOffMs: options.crashBackOffMs }),
    config: (text) => withMapping(options.config?.(text) ?? text),
  });
  await grantPrinted(testEnv.cluster, testEnv.configFile, options.rbac ?? ["--namespaces", "shop"]);
  testEnv.cluster.objects.put(viewBinding("oidc:readers", "shop"));
  return {
    ...testEnv,
    links,
    lapsed,
    startBot: (more = {}) => testEnv.startBot({ wrapDirectory: linkedPeople(links, lapsed), ...more }),
  };
}

/** In place of what the demo grants its bot: both are called countersign. */
export async function grantPrinted(cluster: SampleCluster, config: string, flags: readonly string[]): Promise<void> {
  const objects = await printedRights(["--config", config, "--bot-user", "countersign", ...flags]);
  // The sample cluster has no admission policies.
  for (const object of objects.filter(({ kind }) => !String(kind).startsWith("ValidatingAdmissionPolicy")))
    cluster.objects.put(object);
}

/** Most tests print the same rights, and parsing them takes longer than printing. */
const parsedRights = new Map<string, readonly JsonObject[]>();

export async function printedRights(flags: readonly string[]): Promise<readonly JsonObject[]> {
  const { code, out, err } = await runCli(["rbac", ...flags]);
  if (code !== 0) throw new Error(err);
  const objects = parsedRights.get(out) ?? parseAllDocuments(out).map((document) => document.toJS() as JsonObject);
  parsedRights.set(out, objects);
  return structuredClone(objects);
}

export function viewBinding(group: string, namespace: string): JsonObject {
  const apiGroup = "rbac.authorization.k8s.io";
  return {
    apiVersion: `${apiGroup}/v1`,
    kind: "RoleBinding",
    metadata: { name: `view-${group.replaceAll(":", "-")}`, namespace },
    roleRef: { apiGroup, kind: "ClusterRole", name: "view" },
    subjects: [{ apiGroup, kind: "Group", name: group }],
  };
}
