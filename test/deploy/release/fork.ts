// Sets up what a fork's release workflow has: a tagged checkout of this working tree, its programs, a registry and GitHub.
import { execFile, execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { startRegistry } from "../../cluster/company/registry.ts";
import { condaProgram } from "../../support/conda.ts";
import type { Teardown } from "../../support/test-env.ts";
import { startFakeGitHub } from "./fake-github.ts";
import { startProxy } from "./proxy.ts";

const repository = "Acme/Ops-Bot";

export async function startFork(t: Teardown, tag: string) {
  const home = mkdtempSync(join(tmpdir(), "countersign-fork-"));
  t.after(async () => rmSync(home, { recursive: true, force: true }));
  const [checkout, downloads, bin] = [join(home, "checkout"), join(home, "downloads"), join(home, "bin")];
  for (const folder of [downloads, bin]) mkdirSync(folder);
  const registry = await startRegistry(t);
  // By name, since buildx speaks plain HTTP to a loopback address.
  const host = "registry.test";
  const github = await startFakeGitHub(t, repository, downloads);
  const proxy = await startProxy(t, { [host]: Number(new URL(registry.url).port), "github.test": github.port });
  const authorities = join(home, "ca.pem");
  writeFileSync(authorities, `${readFileSync(registry.caFile, "utf8")}\n${github.ca}`);
  const auths = { [host]: { auth: btoa(`${registry.user}:${registry.password}`) } };
  writeFileSync(join(home, "config.json"), JSON.stringify({ auths }));
  const docker = `#!/bin/sh\nexec "${process.execPath}" "${join(import.meta.dirname, "docker.ts")}" "$@"\n`;
  writeFileSync(join(bin, "docker"), docker, { mode: 0o755 });
  const env = {
    PATH: [bin, ...(await programFolders()), dirname(process.execPath), process.env.PATH].join(delimiter),
    HOME: home,
    TMPDIR: home,
    DOCKER_CONFIG: home,
    DOCKER_HOST: `unix://${home}/no-engine.sock`,
    TEST_BUILDX: await condaProgram("docker-buildx", "0.34.1"),
    SSL_CERT_FILE: authorities,
    NODE_EXTRA_CA_CERTS: authorities,
    HTTPS_PROXY: proxy.url,
    HTTP_PROXY: proxy.url,
    NODE_USE_ENV_PROXY: "1",
    npm_config_update_notifier: "false",
    COSIGN_PASSWORD: "of the key",
    GH_ENTERPRISE_TOKEN: "of the workflow",
    GITHUB_SERVER_URL: github.url,
    GITHUB_REPOSITORY: repository,
    GITHUB_WORKFLOW_REF: `${repository}/.github/workflows/release.yml@refs/tags/${tag}`,
    GITHUB_RUN_ID: "7",
    GITHUB_RUN_ATTEMPT: "1",
  };
  /** Runs lines of a shell up to the first that fails. */
  const sh = (cwd: string, script: string, more: NodeJS.ProcessEnv = {}) =>
    new Promise<{ isOk: boolean; stdout: string; stderr: string }>((done) => {
      const options = { cwd, env: { ...env, ...more }, maxBuffer: 50_000_000 };
      execFile("bash", ["-eo", "pipefail", "-c", script], options, (error, stdout, stderr) =>
        done({ isOk: error === null, stdout, stderr }),
      );
    });
  copyWorkingTree(checkout);
  // Between releases, the saved figures need not be fit for one.
  for (const name of ["results", "soak"]) {
    const saved = { runs: { [name]: { commit: null, quick: false } }, figures: [] };
    writeFileSync(join(checkout, "bench", `${name}.json`), JSON.stringify(saved));
  }
  const git = (...args: readonly string[]) => String(execFileSync("git", args, { cwd: checkout, env })).trim();
  writeFileSync(join(home, ".gitconfig"), "[user]\nname = test\nemail = test@example.com\n[gc]\nauto = 0\n");
  git("init", "--quiet", "--initial-branch=main");
  git("add", ".");
  git("commit", "--quiet", "--message=all");
  git("tag", tag);
  return { home, checkout, downloads, host, github, repository, refused: proxy.refused, sh, git };
}

function copyWorkingTree(to: string): void {
  const listed = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
  for (const file of String(listed).split("\0"))
    if (file !== "" && !file.startsWith("test/") && existsSync(file)) cpSync(file, join(to, file));
  symlinkSync(resolve("node_modules"), join(to, "node_modules"));
}

/** In the versions that the workflow installs. */
async function programFolders(): Promise<readonly string[]> {
  const pinned = /create-args: (.+)/.exec(readFileSync(".github/workflows/release.yml", "utf8"))?.[1] ?? "";
  const folders: string[] = [];
  for (const [name = "", version = ""] of pinned.split(" ").map((pin) => pin.split("=")))
    folders.push(dirname(await condaProgram(name, version)));
  return folders;
}
