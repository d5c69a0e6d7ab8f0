// Tests which containers of a pod are listed, and in which order.
import assert from "node:assert/strict";
import { test } from "node:test";
import { containerEntries, containerStatuses, listContainers } from "../../src/core/kube/containers.ts";

const [app, proxy, init, debug] = [{ name: "app" }, { name: "proxy" }, { name: "init" }, { name: "debug" }];
const spec = { ephemeralContainers: [debug], containers: [app, proxy], initContainers: [init] };
const status = { ephemeralContainerStatuses: [debug], containerStatuses: [app, proxy], initContainerStatuses: [init] };

test("containers and statuses come in the order asked for, and ephemeral ones only with all", () => {
  for (const [order, expected] of [
    ["init-first", [init, app, proxy]],
    ["app-first", [app, proxy, init]],
    ["all", [app, proxy, init, debug]],
  ] as const) {
    assert.deepEqual(listContainers(spec, order), expected);
    assert.deepEqual(containerStatuses({ status }, order), expected);
  }
});

test("an entry names the list that its container is in", () => {
  assert.deepEqual(containerEntries(spec, "init-first"), [
    { list: "initContainers", container: init },
    { list: "containers", container: app },
    { list: "containers", container: proxy },
  ]);
});

test("a missing or malformed spec has no containers", () => {
  for (const odd of [undefined, null, "text", { containers: "app" }]) assert.deepEqual(listContainers(odd, "all"), []);
});
