// The contract tests of the changes that watches report, with metadata only for ConfigMaps and Secrets.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Json, type JsonObject, textAt, at as valueAt } from "../../src/core/json/json.ts";
import type { ChangedObject, RecentChange } from "../../src/core/ports/recent-changes.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { pause } from "../support/pause.ts";
import type { ContractCluster } from "./clusters.ts";

export interface ChangesHarness extends ContractCluster {
  /** The status, and so many lines of the body; a stream is left then. */
  lines(path: string, accept: string, count: number): Promise<{ readonly status: number; readonly lines: Json[] }>;
}

async function until(check: () => Promise<boolean>): Promise<void> {
  while (!(await check())) await pause();
}

const metadata = (kind: string): string => `application/json;as=${kind};g=meta.k8s.io;v=v1`;

export function recentChangesContract(open: () => Promise<ChangesHarness>): void {
  let at: ChangesHarness;
  before(async () => {
    at = await open();
    await until(async () => (await seen({ kind: "", namespace: at.namespace, name: "" })).since !== null);
  });
  after(async () => await at.close());

  const seen = async (of: ChangedObject) => {
    const answer = await at.cluster.changes({ since: 0, namespace: of.namespace, about: [of] });
    assert.ok(!isRefusal(answer), JSON.stringify(answer));
    return { since: answer.gaplessSince, changes: answer.changes.toReversed() };
  };
  const send = async (method: string, resource: string, body?: JsonObject): Promise<void> => {
    const root = resource.startsWith("deployments") ? "/apis/apps/v1" : "/api/v1";
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const path = `${root}/namespaces/${at.namespace}/${resource}?fieldManager=deploy-bot`;
    const { status, body: said } = await at.send(method, path, body, type);
    assert.ok(status < 300, JSON.stringify(said));
  };
  const words = ({ what, from, to }: RecentChange): string => [what, from, to].filter(Boolean).join(" ");

  test("a rollout, a scaling and a deletion by somebody else are seen, and status is not", async () => {
    const checkout = { kind: "Deployment", namespace: at.namespace, name: "checkout" };
    const told = async () => (await seen(checkout)).changes;
    const containers = (image: string) => [{ name: "app", image }];
    const labels = { app: "checkout" };
    await send("POST", "deployments", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "checkout" },
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: containers("registry.example/app:1") } },
      },
    });
    await until(async () => (await told()).length === 1);
    assert.equal((await told())[0]?.by, "deploy-bot");
    await send("PATCH", "deployments/checkout", {
      spec: { template: { spec: { containers: containers("registry.example/app:2") } } },
    });
    await send("PATCH", "deployments/checkout", { spec: { replicas: 3 } });
    await send("DELETE", "deployments/checkout");
    await until(async () => (await told()).some(({ what }) => what === "deleted"));
    assert.deepEqual((await told()).map(words), ["created app:1", "image app:1 app:2", "scaled 1 3", "deleted"]);
  });

  test("a subscriber hears of a kind that no cache holds, by its metadata alone", async () => {
    const stop = new AbortController();
    const heard: string[] = [];
    const subscribe = (resource: string) =>
      at.cluster.subscribe(
        resource,
        (event) => {
          if (!("object" in event)) heard.push(`${resource} ${"reason" in event ? event.reason : event.type}`);
          else if (textAt(event.object, "metadata", "name") === "subscribed")
            heard.push(`${event.type}${event.object.spec === undefined ? "" : " with its spec"}`);
        },
        { signal: stop.signal },
      );
    const ended = Promise.all(["services", "widgets.example.com"].map(subscribe));
    await until(async () => heard.length === 2);
    const service = { metadata: { name: "subscribed" }, spec: { clusterIP: "None" } };
    await send("POST", "services", { apiVersion: "v1", kind: "Service", ...service });
    await send("DELETE", "services/subscribed");
    await until(async () => heard.includes("removed"));
    stop.abort();
    await ended;
    assert.deepEqual(new Set(heard), new Set(["services listed", "widgets.example.com no-kind", "put", "removed"]));
  });

  test("ConfigMaps and Secrets are followed by name, and a Helm release by its Secret's labels", async () => {
    const names = ["settings", "password"] as const;
    const objects = { settings: "ConfigMap", password: "Secret" } as const;
    for (const name of names) {
      const resource = `${objects[name].toLowerCase()}s`;
      await send("POST", resource, { apiVersion: "v1", kind: objects[name], metadata: { name } });
      await send("PATCH", `${resource}/${name}`, { [name === "settings" ? "data" : "stringData"]: { key: "value" } });
      const one = { kind: objects[name], namespace: at.namespace, name };
      await until(async () => (await seen(one)).changes.length === 2);
      assert.deepEqual((await seen(one)).changes.map(words), ["created", "changed"]);
    }
    const labels = { owner: "helm", name: "shop", version: "4", status: "pending-upgrade" };
    const name = "sh.helm.release.v1.shop.v4";
    await send("POST", "secrets", { apiVersion: "v1", kind: "Secret", metadata: { name, labels } });
    await send("PATCH", `secrets/${name}`, { metadata: { labels: { status: "deployed" } } });
    const release = { kind: "HelmRelease", namespace: at.namespace, name: "shop" };
    await until(async () => (await seen(release)).changes.length === 1);
    assert.deepEqual((await seen(release)).changes.map(words), ["deployed 4"]);
  });

  test("a list and a watch of metadata bring no data", async () => {
    await send("POST", "secrets", {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "closed" },
      stringData: { key: "not-to-be-read" },
    });
    const path = `/api/v1/namespaces/${at.namespace}/secrets?fieldSelector=metadata.name%3Dclosed`;
    const list = await at.lines(path, metadata("PartialObjectMetadataList"), 1);
    assert.equal(textAt(list.lines[0], "kind"), "PartialObjectMetadataList");
    const watching = `${path}&watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true`;
    const watch = await at.lines(watching, metadata("PartialObjectMetadata"), 2);
    assert.deepEqual(
      watch.lines.map((line) => [
        textAt(line, "type"),
        textAt(line, "object", "kind"),
        textAt(line, "object", "apiVersion"),
      ]),
      [
        ["ADDED", "PartialObjectMetadata", "meta.k8s.io/v1"],
        ["BOOKMARK", "PartialObjectMetadata", "meta.k8s.io/v1"],
      ],
    );
    assert.equal(valueAt(watch.lines[0], "object", "data"), undefined);
    assert.doesNotMatch(JSON.stringify([list, watch]), /not-to-be-read|bm90LXRvLWJlLXJlYWQ/);
    // A watch has no lists: what asks for one gets nothing.
    assert.deepEqual(await at.lines(watching, metadata("PartialObjectMetadataList"), 1), { status: 200, lines: [] });
  });
}
