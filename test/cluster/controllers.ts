// Builds the real controllers for `npm run test:controllers`. Go's own cache makes a second build quick.
import { execFile } from "node:child_process";
import { cp, glob, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { buildFlags } from "./build.ts";
import { directoryOfModule } from "./operator-crds.ts";

export const externalSecretsSource = ["controllers/source", "github.com/external-secrets/external-secrets"] as const;

/**
 * Its reconcilers import the lists of all providers and generators, and with them every cloud SDK: the copy has empty lists.
 * It also lacks the setup of the webhooks, which needs an older controller-runtime. No other file differs.
 */
async function copyExternalSecrets(to: string): Promise<void> {
  const from = await directoryOfModule(...externalSecretsSource);
  for await (const file of glob(["go.mod", "{apis,pkg}/**/*.go"], { cwd: from })) {
    if (/^apis\/externalsecrets\/.*_webhook\.go$/.test(file)) continue;
    const isList = file.endsWith("/register/register.go");
    await mkdir(dirname(join(to, file)), { recursive: true });
    await writeFile(join(to, file), isList ? "package register\n" : await readFile(join(from, file)));
  }
}

/** Into `bin` of an empty directory. */
export async function buildControllers(directory: string): Promise<void> {
  await cp(join(import.meta.dirname, "go", "controllers"), directory, { recursive: true });
  await copyExternalSecrets(join(directory, "upstream"));
  for (const name of ["cert-manager", "external-secrets"]) {
    const began = performance.now();
    process.stderr.write(`test bed: building ${name} …\n`);
    // With other flags than the control plane's, Go would compile the Kubernetes libraries again.
    const flags = [...buildFlags, "-ldflags=-s -w"];
    await promisify(execFile)("go", ["build", ...flags, "-o", `bin/${name}`, `./${name}`], {
      cwd: directory,
      env: { ...process.env, CGO_ENABLED: "0", GOTOOLCHAIN: "local", GOWORK: "off" },
    });
    process.stderr.write(`test bed: built ${name} in ${Math.round((performance.now() - began) / 1000)} s\n`);
  }
}
