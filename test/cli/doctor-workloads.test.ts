// Tests what `doctor` says about each workload's image in Git, about the branches' rules, and about a hub's destinations.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { imageOf, manifestPath, repositoryUrl } from "../../demo/git/seed.ts";
import { formatFinding } from "../../src/cli/doctor/format.ts";
import { workloadFindings } from "../../src/cli/doctor/workload-findings.ts";
import { everywhere } from "../../src/cli/doctor/workload-options.ts";
import { runWorkloadCheck } from "../../src/cli/doctor/workloads.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { otherVersion } from "../../src/features/git/check/try-image.ts";
import { appTo, deployed, listingApp, startDoctorGitEnv } from "./doctor-git-env.ts";

const twoContainers = deployed("web", { images: { app: imageOf("web", "v1.0.0"), proxy: "envoy:1.31" } });
const inGit = (...names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [manifestPath(name), JSON.stringify(deployed(name), null, 2)]));

test("doctor on a repository's workloads", async (t) => {
  const files = {
    ...inGit("updated", "paused", "manual"),
    [manifestPath("web")]: JSON.stringify(twoContainers, null, 2),
  };
  const { doctor, put, api, clusters, repository, directory, file } = await startDoctorGitEnv(t, files);
  const updater = { annotations: { "argocd-image-updater.argoproj.io/image-list": imageOf("updated", "1.x") } };
  const source = (repoURL: string, targetRevision: string) => ({ source: { repoURL, path: ".", targetRevision } });
  const manual = listingApp(
    "manual",
    { syncPolicy: {} },
    { annotations: { "kargo.akuity.io/authorized-stage": "shop:prod" } },
  );
  const history = [{ id: 0, revision: repository.get("main").id, source: mapAt(manual, "spec", "source") }];
  put("hub", twoContainers, ...["updated", "paused", "manual", "pinned", "elsewhere"].map((name) => deployed(name)));
  put(
    "hub",
    listingApp("web"),
    listingApp("gone"),
    listingApp("updated", {}, updater),
    { ...manual, status: { ...mapAt(manual, "status"), history } },
    listingApp("paused", { syncPolicy: { automated: { enabled: false } } }),
    listingApp("pinned", source(repositoryUrl, "v1")),
    listingApp("elsewhere", source("https://ci:hunter2@git.example.org/other.git", "main")),
    appTo("remote", { name: "far" }),
  );
  const all = await doctor("--workloads");
  const requests = clusters.hub?.requests() ?? [];
  const hostCalls = [...api.calls];

  await t.test("it names the file of each container, or why there is no commit, with the problems first", () => {
    const { out, code } = all;
    const line = (level: string, name: string, text: string) =>
      assert.match(out, new RegExp(`^${level} +hub:marketing/deployment/${name}: ${text}`, "m"));
    line("ok", "web, container app", "The bot would edit apps/web/deployment.yaml in acme/deploy, branch main.");
    line("ok", "web, container proxy", "The bot would edit apps/web/deployment.yaml");
    line("warn", "manual, container app", "The bot would edit .* Kargo's stage shop:prod promotes");
    line(
      "FAIL",
      "updated, container app",
      "No commit. Argo CD Image Updater sets the image .*\n +→ Limit the versions",
    );
    line("FAIL", "pinned, container app", "No commit. .* follows v1 of acme/deploy, which is no branch");
    line("FAIL", "paused", "Not checked. Argo CD application paused is suspended");
    line("FAIL", "gone", "Not checked. An app lists the workload, but it does not exist");
    assert.match(out, /^FAIL {2}hub:argocd\/application\/remote: Not checked. The app's destination is no configured/m);
    assert.match(
      out,
      /^warn {2}repository https:\/\/git.example.org\/other.git: .*\n +hub:argocd\/application\/elsewhere$/m,
    );
    assert.match(out, /3 images can be changed by a commit, 2 can't, 3 not checked/);
    assert.ok(out.lastIndexOf("FAIL") < out.indexOf("The bot would edit"));
    assert.doesNotMatch(out, /hunter2|SLACK/);
    assert.equal(code, 1);
  });

  await t.test("Guarantee (git): doctor sends no write and no dry run, to a cluster or to a Git host", () => {
    const isRead = ({ method, path }: { method: string; path: string }) => method === "GET" || path.endsWith("reviews");
    assert.deepEqual(
      [...requests, ...hostCalls].filter((call) => !isRead(call)),
      [],
    );
    assert.deepEqual(
      requests.filter(({ path, impersonated }) => path.includes("secrets") || impersonated),
      [],
    );
    assert.deepEqual(readdirSync(directory).toSorted(), ["countersign.yaml", "hub"]);
  });

  await t.test("it downloads the branch once, and lists the apps once for each of its two checks", () => {
    assert.equal(hostCalls.filter(({ path }) => path.includes("/archive/")).length, 1);
    assert.equal(hostCalls.filter(({ path }) => path.endsWith("/branches/v1")).length, 1);
    assert.equal(requests.filter(({ path }) => path.includes("/applications")).length, 2);
  });

  await t.test("it says what the bot may not read, and reads that as an account if one is named", async () => {
    assert.match(
      all.out,
      /Checked in part. The bot may not read appprojects.argoproj.io in hub.*\n +\S+\/manual \(app\)/,
    );
    const { out, code } = await doctor("--workloads", "marketing/manual", "--account", "reader");
    assert.match(out, /^ok {4}images in Git: 1 image can be changed by a commit, 0 can't, 0 not checked/m);
    assert.doesNotMatch(out, /in part|elsewhere/);
    assert.equal(code, 0);
  });

  await t.test("a plain run only warns", async () => {
    const { out } = await doctor();
    assert.match(out, /^warn {2}hub:marketing\/deployment\/updated, container app: No commit/m);
    assert.doesNotMatch(out, /^FAIL {2}(hub:|images|branch)/m);
  });

  await t.test("when its time is over, it counts the rest and says how to check it", async () => {
    const options = { scope: { ...everywhere, name: "web" }, isOver: () => true, onProgress: () => undefined };
    const report = await runWorkloadCheck({ config: readConfig(file), secrets: {} }, null, options);
    assert.match(
      workloadFindings(report, "brief").map(formatFinding).join(""),
      /^warn .* 2 not checked. The time for this check ended .*\n +→ .* countersign doctor --workloads/m,
    );
  });

  await t.test("a place that does not exist is no success", async () => {
    const cases = [
      [["--workloads", "marketting"], 1, /^FAIL .*No workload was found/m],
      [["--workloads", "hob:"], 1, /There is no cluster “hob”.\n.*are: hub/],
      [["--workloads", "--account", "root"], 1, /There is no account “root”/],
      [["--workloads", "a b"], 2, /“a b” is no place/],
      [["marketing"], 2, /only with --workloads/],
    ] as const;
    for (const [words, code, text] of cases) {
      const result = await doctor(...words);
      assert.match(result.out + result.err, text);
      assert.equal(result.code, code);
    }
  });

  await t.test("it names the branch's obstacles, and says a cause once for all containers", async () => {
    assert.match(all.out, /^ok {4}branch main of acme\/deploy: /m);
    repository.protections.set("main", { needsReview: true });
    const reviewed = await doctor("--workloads", "HUB:marketing/deployment/web");
    assert.match(
      reviewed.out,
      /^warn {2}branch main of acme\/deploy: An approved change waits for a person: .*review/m,
    );
    assert.equal(reviewed.code, 0);
    repository.isWritable = false;
    const { out, code } = await doctor("--workloads", "marketing/web");
    assert.match(out, /^FAIL {2}branch main of acme\/deploy: No commit can land: /m);
    assert.match(out, /^FAIL {2}images in Git: No commit. .*\n +\S+\/web \(app\)\n +\S+\/web \(proxy\)\n/m);
    assert.equal(code, 1);
  });

  await t.test("a host that does not answer leaves the workloads unchecked", async () => {
    api.failNext("GET", { status: 503 });
    const { out, code } = await doctor("--workloads", "marketing/web");
    assert.match(out, /0 images can be changed by a commit, 0 can't, 2 not checked/);
    assert.equal(code, 1);
  });
});

test("doctor on a hub", async (t) => {
  const env = await startDoctorGitEnv(t, inGit("web", "both"), ["hub", "east", "west"]);
  const { doctor, put, configure, clusters } = env;
  put("hub", appTo("web", { name: "prod: east" }), appTo("both", { name: "twin" }), appTo("lost", { name: "far" }));
  put("east", deployed("web"), deployed("both"));
  put("west", deployed("both"));

  await t.test("Guarantee (git): doctor prints the mapping that it has found, and plans nothing with it", async () => {
    const { out } = await doctor("--workloads");
    assert.match(
      out,
      /It is east.\n +→ Add to the cluster east:\n +argoCd:\n +- \{ hub: "hub", name: "prod: east" \}\n/,
    );
    assert.match(out, /twin, of 1 app, is not mapped. It may be east or west.\n.*\n.*\n.*name: "twin"/);
    assert.match(out, /No configured cluster was found for 1 destination: far.\n.*\n.*\n.*name: "far"/);
    assert.match(out, /0 images can be changed by a commit, 0 can't, 3 not checked/);
    assert.deepEqual(
      clusters.hub?.requests().filter(({ path }) => path.includes("secrets")),
      [],
    );
  });

  await t.test("with the printed line, it plans the commit of a workload in the other cluster", async () => {
    configure({ east: { argoCd: [{ hub: "hub", name: "prod: east" }] } });
    const { out, code } = await doctor("--workloads", "east:");
    assert.match(out, /^ok {4}Argo CD in hub: The destination prod: east, of 1 app, is mapped to east, which fits/m);
    assert.match(out, /^ok {4}east:marketing\/deployment\/web, container app: The bot would edit apps\/web\//m);
    assert.equal(code, 0);
  });

  await t.test("it warns of a mapping that the evidence contradicts", async () => {
    configure({ west: { argoCd: [{ hub: "hub", name: "prod: east" }] } });
    const { out } = await doctor("--workloads", "west:");
    assert.match(out, /^warn .* is mapped to west, but none of their workloads there names its app. It may be east./m);
  });
});

test("the version that doctor tries has the form of the one that runs", () => {
  const digest = `sha256:${"a".repeat(64)}`;
  const cases = [
    ["shop/web:v1.4.0", /^shop\/web:v1\.4\.1000$/],
    ["registry:5000/web:1.25-alpine", /^registry:5000\/web:1\.1025-alpine$/],
    ["web:latest", /^web:1000\.0\.0$/],
    ["registry:5000/web", /^registry:5000\/web:1000\.0\.0$/],
    [`web@${digest}`, /^web@sha256:(?!a{64})[0-9a-f]{64}$/],
    [`web:v2@${digest}`, /^web:v1002@sha256:(?!a{64})[0-9a-f]{64}$/],
  ] as const;
  for (const [image, expected] of cases) assert.match(otherVersion(image), expected);
});

test("a name from a cluster neither controls the terminal nor forges a finding", () => {
  const text = formatFinding({ level: "warn", what: "a\nok    b", saw: "\u001b[2J", fix: "" });
  assert.equal(text, "warn  a\n        ok    b: \\u001B[2J\n");
});
