// Rewrites commands such as `get operator` to the verb of an outside system, if that system is configured.

import type { CommandInput } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Deps } from "../deps.ts";
import { parse } from "./parse.ts";
import type { Parsed, Verbs } from "./parsed.ts";

type Known = Pick<Deps, "verbs" | "systems" | "manifests">;

/** From here on it is as if the verb's own name had been typed. `kubectl get operators` stays Kubernetes'. */
export async function respell(
  deps: Known,
  input: CommandInput,
  parsed: Parsed | Refusal,
): Promise<{ readonly input: CommandInput; readonly parsed: Parsed | Refusal }> {
  const text = /^[\s`]*(\/[\w-]+\s+)?(get|describe|apply)\b/i.test(input.text)
    ? await findMeantVerb(deps, input)
    : null;
  return text === null ? { input, parsed } : { input: { ...input, text }, parsed: parse(text, deps.verbs) };
}

/** The same for a command that comes without a manifest; null where it has no other spelling. */
export function spelledOut({ verbs, systems }: Omit<Known, "manifests">, text: string): string | null {
  return byWords(
    offeredVerbs(verbs, (system) => systems.instances(system).length > 0),
    text,
  );
}

/** Refuses such a spelling in the configuration, where adding a system must not change what a command means. */
export function checkUnambiguous(
  text: string,
  verbs: Verbs,
  isConfigured: (system: string) => boolean,
): Refusal | null {
  const own = byWords(offeredVerbs(verbs, isConfigured), text)?.trim();
  if (own === undefined) return null;
  const ofCluster = isRefusal(parse(text, verbs)) ? "" : ` For a kind in Kubernetes, write “kubectl ${bare(text)}”.`;
  return refuse("bad-argument", `“${text}” works only when a person types it.`, `Write “${own}”.${ofCluster}`);
}

const offeredVerbs = (verbs: Verbs, isConfigured: (system: string) => boolean): readonly AnyAction[] =>
  [...verbs.values()].filter(({ alsoTyped, system = "" }) => alsoTyped !== undefined && isConfigured(system));

const bare = (text: string): string =>
  text
    .trim()
    .replace(/^`+([^`]*)`+$/, "$1")
    .trim()
    .replace(/^\/[\w-]+\s+/, "");

const as = (verb: AnyAction | undefined, after: string): string | null =>
  verb === undefined ? null : `${verb.name} ${after.trim()}`;

function byWords(offered: readonly AnyAction[], text: string): string | null {
  const words = bare(text);
  const [, first = "", second = "", rest = ""] = /^(\S+)\s*([^\s/]*)\/?(.*)$/s.exec(words) ?? [];
  if (first.toLowerCase() !== "apply")
    return as(
      offered.find(({ alsoTyped }) => alsoTyped?.words?.includes(`${first} ${second}`.toLowerCase())),
      rest,
    );
  const after = words.slice(first.length);
  // Kubernetes has no workspaces, so the form can be the right one before there is a manifest.
  if (!/\s(-w|(--|[—–])workspace)\b/.test(after)) return null;
  return as(
    offered.find(({ alsoTyped, params }) => alsoTyped?.applyOf !== undefined && "workspace" in params),
    after,
  );
}

async function findMeantVerb(
  { verbs, systems, manifests }: Known,
  { text, document }: CommandInput,
): Promise<string | null> {
  const offered = offeredVerbs(verbs, (system) => systems.instances(system).length > 0);
  if (offered.length === 0) return null;
  const matched = byWords(offered, text);
  const [, after] = /^apply(\s.*|)$/is.exec(bare(text)) ?? [];
  if (matched !== null || after === undefined) return matched;
  // Spares the manifests of clusters a second reading.
  if (!offered.some(({ alsoTyped }) => alsoTyped?.applyOf && document?.text.toLowerCase().includes(alsoTyped.applyOf)))
    return null;
  if (/^(apiVersion|kind):/m.test(document?.text ?? "")) return null;
  const read = await manifests.read(document?.text ?? "", "maps");
  const { kind, type } = isRefusal(read) ? {} : (read[0]?.content ?? {});
  if (kind !== undefined || typeof type !== "string") return null;
  return as(
    offered.find(({ alsoTyped }) => alsoTyped?.applyOf === type.toLowerCase()),
    after,
  );
}
