// Runs `countersign audit bundle` and `countersign audit check-bundle`, which write and verify evidence bundles.
import { createPrivateKey, createPublicKey } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { dayMs } from "../../core/time/duration.ts";
import type { CliResult } from "../cli-inputs.ts";
import { type AuditCliDefaults, type AuditInputs, AuditUsageError, type Flags } from "../cli-inputs.ts";
import type { Signer, Verifier } from "../note.ts";
import { checkBundle } from "./check.ts";
import { makeBundle } from "./make.ts";
import { evidenceControls } from "./tables.ts";

export async function writeBundle(inputs: AuditInputs, flags: Flags, defaults: AuditCliDefaults): Promise<CliResult> {
  const { out, control = "all" } = flags;
  const [from, until] = [parseDay("--from", flags.from), parseDay("--until", flags.until) + dayMs];
  if (until <= from) throw new AuditUsageError(`--until ${flags.until} is before --from ${flags.from}`);
  if (!evidenceControls.has(control))
    throw new AuditUsageError(`there is no control "${control}": use ${[...evidenceControls.keys()].join(", ")}`);
  if (out === undefined) throw new AuditUsageError("bundle needs --out FILE, such as evidence.zip");
  if (existsSync(out)) throw new AuditUsageError(`${out} exists already: use another --out FILE`);
  const signer = await loadSigner(flags["signing-key"] ?? defaults.signingKey, await inputs.verifier());
  const bundle = await makeBundle({
    control,
    from,
    until,
    signer,
    webAuthn: inputs.webAuthn,
    checkpoints: await inputs.checkpoints(),
    lines: () => inputs.lines(),
  });
  if (typeof bundle === "string") return { output: `No bundle was written. ${bundle}\n`, exitCode: 1 };
  // The log was read twice, and may have been pruned in between.
  const { ok, message } = await checkBundle(bundle, signer, inputs.webAuthn);
  if (!ok) return { output: `No bundle was written. Try again. ${message}`, exitCode: 1 };
  await writeFile(out, bundle, { mode: 0o600, flag: "wx" });
  return {
    output: `${message}Written to ${out}. It holds every record of the period, also those of private incidents.\n`,
    exitCode: 0,
  };
}

export async function checkBundleFile(inputs: AuditInputs, [file]: readonly string[]): Promise<CliResult> {
  if (file === undefined) throw new AuditUsageError("check-bundle needs the bundle's FILE");
  const { ok, message } = await checkBundle(await readFile(file), await inputs.verifier(), inputs.webAuthn);
  return { output: message, exitCode: ok ? 0 : 1 };
}

function parseDay(flag: string, text = ""): number {
  const ms = Date.parse(`${text}T00:00:00Z`);
  if (!Number.isNaN(ms) && new Date(ms).toISOString().slice(0, 10) === text) return ms;
  throw new AuditUsageError(
    `bundle needs ${flag} with a day such as 2026-03-31${text === "" ? "" : `, not "${text}"`}`,
  );
}

async function loadSigner(file: string | undefined, verifier: Verifier): Promise<Signer> {
  if (file === undefined)
    throw new AuditUsageError("no private key: use --config FILE, or --signing-key with the bot's keys/audit.pem");
  const pem = await readFile(file);
  try {
    const privateKey = createPrivateKey(pem);
    if (createPublicKey(privateKey).equals(verifier.publicKey)) return { ...verifier, privateKey };
  } catch {
    // A file that holds no key gets the same answer as a wrong key.
  }
  throw new AuditUsageError(`${file} is not the private key of ${verifier.name}+${verifier.id}`);
}
