// Tests renewal, refresh and rotation with the real cert-manager and External Secrets controllers.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type Started, startProcess, tailsOf } from "../cluster/component-process.ts";
import { buildControllers, externalSecretsSource } from "../cluster/controllers.ts";
import { filesOfModule } from "../cluster/operator-crds.ts";
import { startTestCluster } from "../cluster/start.ts";
import type { TestCluster } from "../cluster/test-cluster.ts";
import { approve, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { portalAdmin, portalStory } from "../support/real-portal.ts";
import { eventually, type Round, storeValue } from "../support/secret-story.ts";
import { ana, ben } from "../support/test-env.ts";

const directory = mkdtempSync(join(tmpdir(), "countersign-controllers-"));
const running: Started[] = [];
let cluster: TestCluster;

const pause = () => Promise.all(running.splice(0).map((one) => one.stop()));

async function restart(...without: readonly string[]): Promise<void> {
  await pause();
  for (const name of ["cert-manager", "external-secrets"]) {
    const program = join(directory, "bin", name);
    const args = [cluster.kubeconfig("admin"), ...(name === "cert-manager" ? without : [])];
    running.push(await startProcess({ name, program, args, logFile: `${program}.log`, environment: {} }));
  }
}

const put = (apiVersion: string, kind: string, name: string, spec: object) =>
  portalAdmin(cluster).apply([{ apiVersion, kind, metadata: { namespace: "portal", name }, spec }]);

function fillStore(store: Readonly<Record<string, string>>): Promise<string> {
  const data = Object.entries(store).map(([key, value]) => ({ key, value }));
  return put("external-secrets.io/v1", "SecretStore", "vault", { provider: { fake: { data } } });
}

/** cert-manager accepts the old certificate only if it matches the Certificate. */
async function prepare(): Promise<void> {
  const { there } = portalAdmin(cluster);
  await put("cert-manager.io/v1", "Issuer", "acme", { selfSigned: {} });
  const spec = { commonName: "acme", privateKey: { algorithm: "ECDSA" } };
  await there("patch", "certificate/www", "--type=merge", "-p", JSON.stringify({ spec }));
  await there("annotate", "secret/www-tls", "cert-manager.io/issuer-name=acme");
}

const round: Round = async ({ store }) => {
  if (running.length > 0) return;
  await fillStore(store);
  // The trigger would renew the overdue certificate without the bot.
  await restart("certificates-trigger");
};

before(async () => {
  await buildControllers(directory);
  cluster = await startTestCluster();
});
after(async () => {
  await pause();
  rmSync(directory, { recursive: true });
  await cluster?.stop();
});

test("the real controllers renew, refresh and rotate, and the bot reads their results", async (t) => {
  const { there, define } = portalAdmin(cluster);
  t.after(async () => t.passed || t.diagnostic(await tailsOf(running)));
  for (const kind of ["certificates", "certificaterequests", "issuers", "clusterissuers"]) {
    const file = `deploy/crds/cert-manager.io_${kind}.yaml`;
    await define(t, await filesOfModule("cert-manager", "github.com/cert-manager/cert-manager", [file]));
  }
  for (const kind of ["externalsecrets", "secretstores"])
    await define(
      t,
      await filesOfModule(...externalSecretsSource, [`config/crds/bases/external-secrets.io_${kind}.yaml`]),
    );
  const place = await portalStory(t, cluster, { round, prepare, pause });
  const password = async () => atob(await there("get", "secret/database", "-o", "jsonpath={.data.PASSWORD}"));
  const certificate = () => there("get", "secret/www-tls", "-o", "jsonpath={.data.tls\\.crt}");
  assert.equal(await password(), storeValue);

  async function approved(command: string) {
    const card = await requestChange(place, ana, command);
    await approve(place, ben, card);
    return card;
  }

  await t.test("a refresh that brings the same value is done", async () => {
    await waitForCardText(place, await approved("refresh portal/database"), /is done and verified/);
  });

  await t.test("a refresh fails when the store has lost the key", async () => {
    await fillStore({});
    await restart();
    const card = await approved("refresh portal/database");
    assert.match(
      await waitForCardText(place, card, /failed|did not/),
      /could not refresh database: .*could not get secret data from provider/,
    );
    assert.equal(await password(), storeValue);
  });

  await t.test("a renewal that the issuer refuses fails, and the next one succeeds", async () => {
    const old = await certificate();
    // The self-signed issuer refuses nothing, so the test answers in its place.
    await restart("certificaterequests-issuer-selfsigned");
    const card = await approved("renew portal/www");
    const request = "certificaterequest/www-2";
    await there("wait", "--for=create", request);
    const failedAt = Date.now();
    const conditions = [{ type: "Ready", status: "False", reason: "Failed", message: "not today" }];
    const status = { conditions, failureTime: new Date(failedAt) };
    await there("patch", request, "--subresource=status", "--type=merge", "-p", JSON.stringify({ status }));
    assert.match(await waitForCardText(place, card, /failed|did not/), /The renewal of www failed: .*not today/);
    assert.match(await sendCommand(place, ana, "certificates portal"), /Its renewal failed: .*not today/);
    assert.equal(await certificate(), old);

    // cert-manager replaces a failed request only if the renewal starts in a later second.
    await eventually("a later second", () => Date.now() > failedAt + 1_000);
    await restart();
    assert.match(
      await waitForCardText(place, await approved("renew portal/www"), /is done and verified/),
      /revision 2/,
    );
    assert.notEqual(await certificate(), old);
  });
});
