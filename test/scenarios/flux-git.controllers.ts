// Changes images through Git and rolls them back, on the real Gitea, Flux controllers, kustomize, helm and API server.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, test } from "node:test";
import { imageOf } from "../../demo/git/seed.ts";
import { at, type JsonObject, textAt } from "../../src/core/json/json.ts";
import { startFlux } from "../cluster/flux.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { variableForms } from "../contracts/flux-variables.ts";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { domain, files, fluxObjects, surroundings } from "../support/flux-repository.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { startRealGitea } from "../support/real-gitea.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;
const cluster = await startTestCluster({ name: "flux-git", environment: { ...process.env, TEST_KUBECONFIG: "" } });
after(() => cluster.stop());

const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
const apply = (items: readonly unknown[]) =>
  output(
    cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
  );
const get = async (namespace: string, name: string): Promise<JsonObject> =>
  JSON.parse(await admin("get", "-n", namespace, name, "-o", "json"));
const setStatus = (name: string, status: object) =>
  admin("-n", "flux-system", "patch", name, "--subresource=status", "--type=merge", "-p", JSON.stringify({ status }));

/** Does source-watcher's work. The generator copies the whole repository, so the repository's archive is the artifact. */
async function generateArtifact(commit: string): Promise<true | undefined> {
  const artifact = at(await get("flux-system", "gitrepository/deploy"), "status", "artifact") as JsonObject;
  if (!textAt(artifact, "revision").endsWith(commit)) return undefined;
  const metadata = { "org.opencontainers.image.revision": artifact.revision };
  const revision = `latest@sha256:${hash("sha256", commit)}`;
  await setStatus("externalartifact/banners", { artifact: { ...artifact, revision, metadata } });
  return true;
}

test("set image and rollback go through Git and Flux to the pods, for people who may only read", async (t) => {
  const [gitea, flux] = await Promise.all([startRealGitea(t), startFlux(t, cluster)]);
  const url = await gitea.createRepository("deploy", files);
  const git = (path: string) => gitea.api("GET", `/repos/acme/deploy${path}`);
  const head = async () => textAt(await git("/branches/main"), "commit", "id");
  const explain = async (cause: unknown): Promise<never> => {
    const apps = await admin("get", "-A", "gitrepositories,kustomizations,helmreleases");
    throw new Error(`${cause}\n${apps}\n${await flux.logs()}`, { cause });
  };
  const eventually = <T>(what: string, look: () => Promise<T | undefined>) =>
    until({ what, withinMs: 180_000, everyMs: 1_000 }, look).catch(explain);

  await apply(surroundings);
  await admin("wait", "--for=condition=Established", "crd/artifactgenerators.source.extensions.fluxcd.io");
  await apply(fluxObjects(url));
  await setStatus("artifactgenerator/deploy", { inventory: [{ namespace: "flux-system", name: "banners" }] });
  await eventually("the first artifact", async () => generateArtifact(await head()));

  const token = (await admin("-n", "flux-system", "create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const repositories = [{ name: "acme/deploy", checksStartWithin: "1s" }];
  const server = { url: gitea.url, tokenEnv: "GITEA_TOKEN", allowPrivateNetwork: true, repositories };
  const config = (text: string) => `${withMapping(oneApproval(text))}gitea: ${JSON.stringify([server])}\n`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const where = ["--namespaces", "flux-system,marketing", "--bot", "flux-system/bot"];
  await apply(await printedRights(["--config", place.configFile, ...where]));
  const links = new Map([ana, ben].map((user) => [user, linkOf(`${user}@acme.example`, ["readers"])]));
  const { botToken, appToken, apiUrl } = place.slack;
  const named = (variable: string) => (variable === server.tokenEnv ? gitea.token : undefined);
  const secrets = { botToken, appToken, apiUrl, signingSecret: null, named };
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, secrets });
  await eventually("all apps are ready", () =>
    admin("wait", "-A", "--all", "--for=condition=Ready", "--timeout=10s", "kustomizations,helmreleases"),
  );

  await t.test("kustomize-controller fills in each form of a variable as the bot does", async () => {
    const { data } = await get("marketing", "configmap/forms");
    assert.deepEqual(data, Object.fromEntries(variableForms.map(([, filled], index) => [`k${index}`, `a${filled}z`])));
  });

  async function change(command: string, name: keyof typeof written, tag: string): Promise<void> {
    const [card, before] = [await requestChange(place, ana, command), await head()];
    assert.match(messageText(card), RegExp(`by pull request.*${written[name]}.*\\+.*${tag}`, "s"));
    await approve(place, ben, card);
    const merged = await eventually("the merge", async () => [await head()].find((commit) => commit !== before));
    if (name === "banners") await eventually("the artifact", () => generateArtifact(merged));
    const done = await waitForCardText(place, card, /is done and verified|failed/).catch(explain);
    assert.match(done, /is done and verified.*Merged.*Synced.*Rolled out and healthy/s);
    const text = atob(textAt(await git(`/contents/${written[name]}`), "content"));
    assert.equal(text, files[written[name]]?.replace("v1.0.0", tag));
    const { spec, status } = await get("marketing", `deployment/${name}`);
    const container = at(spec, "template", "spec", "containers", 0);
    assert.deepEqual(
      [at(container, "image"), at(status, "updatedReplicas"), at(status, "availableReplicas")],
      [imageOf(name, tag), 2, 2],
    );
    assert.equal(at(container, "env", 0, "value"), name === "referrals" ? btoa(domain) : domain);
  }

  const written = {
    coupons: "apps/coupons/deployment.yaml",
    referrals: "apps/releases/referrals.yaml",
    banners: "apps/banners/deployment.yaml",
  };
  const titles = { coupons: "a Kustomization", referrals: "a HelmRelease", banners: "an ExternalArtifact" };
  for (const name of ["coupons", "referrals", "banners"] as const)
    await t.test(`${titles[name]}, with a variable from a Secret`, async () => {
      await change(`set image ${name} app=${imageOf(name, "v1.1.0")}`, name, "v1.1.0");
      await change(`rollback ${name}`, name, "v1.0.0");
    });

  await t.test("a field that a Secret may set is refused, with the Secret's name", async () => {
    assert.match(await sendCommand(place, ana, "scale coupons 3"), /REPLICAS may come from Secret cluster-secrets/);
    assert.match(await sendCommand(place, ana, "scale referrals 3"), /REPLICAS may come from Secret cluster-secrets/);
  });

  const shown = JSON.stringify([place.faults, place.slack.calls()]);
  for (const text of ["__unread__", domain, btoa(domain), gitea.token]) assert.ok(!shown.includes(text), text);
  assert.deepEqual(
    place.faults.filter((line) => line.startsWith("error")),
    [],
  );
});
