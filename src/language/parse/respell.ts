// Rewrites commands such as `get operator` to the verb of an outside system, if that system is configured,
// and `undo REQUEST` to the verb that takes it back.

import { pluginOfVerb } from "../../core/config/plugins.ts";
import type { CommandInput } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { Parsed, Verbs } from "../../dispatch/resolve/parsed.ts";
import { parse } from "./parse.ts";
import { spellUndo } from "./undo-of-request.ts";

type RespellDeps = Pick<Deps, "verbs" | "systems" | "manifests" | "store">;

/** The result is as if the verb's own name had been typed. `kubectl get operators` still means Kubernetes objects. */
export async function respell(
  deps: RespellDeps,
  input: CommandInput,
  parsed: Parsed | Refusal,
): Promise<{ readonly input: CommandInput; readonly parsed: Parsed | Refusal }> {
  const text = await findSpelling(deps, input, parsed);
  if (isRefusal(text)) return { input, parsed: text };
  return text === null ? { input, parsed } : { input: { ...input, text }, parsed: parse(text, deps.verbs) };
}

function findSpelling(
  deps: RespellDeps,
  input: CommandInput,
  parsed: Parsed | Refusal,
): Promise<string | Refusal | null> | null {
  if (!isRefusal(parsed) && ["undo", "rollback"].includes(parsed.action.name)) return spellUndo(deps, input, parsed);

  const isUnknown = isRefusal(parsed) && parsed.code === "no-such-verb";
  const mayBeOfSystem = isUnknown || /^[\s`]*(\/[\w-]+\s+)?(get|describe|apply)\b/i.test(input.text);
  return mayBeOfSystem ? findMeantVerb(deps, input) : null;
}

/** The same for a command that comes without a manifest; null where it has no other spelling. */
export function findSystemSpelling({ verbs, systems }: Pick<Deps, "verbs" | "systems">, text: string): string | null {
  return respellByWords(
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
  const spelling = respellByWords(offeredVerbs(verbs, isConfigured), text)?.trim();
  if (spelling === undefined) return null;
  const kubectlHint = isRefusal(parse(text, verbs)) ? "" : ` For a kind in Kubernetes, write “kubectl ${bare(text)}”.`;
  return refuse("bad-argument", `“${text}” works only when a person types it.`, `Write “${spelling}”.${kubectlHint}`);
}

const offeredVerbs = (verbs: Verbs, isConfigured: (system: string) => boolean): readonly AnyAction[] =>
  [...verbs.values()].filter(
    ({ name, alsoTyped, system = "" }) =>
      alsoTyped !== undefined && (pluginOfVerb(name) !== null || isConfigured(system)),
  );

const bare = (text: string): string =>
  text
    .trim()
    .replace(/^`+([^`]*)`+$/, "$1")
    .trim()
    .replace(/^\/[\w-]+\s+/, "");

const withVerb = (verb: AnyAction | undefined, after: string): string | null =>
  verb === undefined ? null : `${verb.name} ${after.trim()}`;

function respellByWords(offered: readonly AnyAction[], text: string): string | null {
  const words = bare(text);
  const [, first = "", second = "", rest = ""] = /^(\S+)\s*([^\s/]*)\/?(.*)$/s.exec(words) ?? [];
  if (first.toLowerCase() !== "apply")
    return withVerb(
      offered.find(({ alsoTyped }) => alsoTyped?.words?.includes(`${first} ${second}`.toLowerCase())),
      rest,
    );
  const after = words.slice(first.length);
  // Kubernetes has no workspaces, so the form can be the right one before there is a manifest.
  if (!/\s(-w|(--|[—–])workspace)\b/.test(after)) return null;
  return withVerb(
    offered.find(({ alsoTyped, params }) => alsoTyped?.applyOf !== undefined && "workspace" in params),
    after,
  );
}

async function findMeantVerb(
  { verbs, systems, manifests }: RespellDeps,
  { text, document }: CommandInput,
): Promise<string | null> {
  const offered = offeredVerbs(verbs, (system) => systems.instances(system).length > 0);
  if (offered.length === 0) return null;
  const matched = respellByWords(offered, text);
  const [, after] = /^apply(\s.*|)$/is.exec(bare(text)) ?? [];
  if (matched !== null || after === undefined) return matched;
  // This avoids parsing Kubernetes manifests twice.
  if (!offered.some(({ alsoTyped }) => alsoTyped?.applyOf && document?.text.toLowerCase().includes(alsoTyped.applyOf)))
    return null;
  if (/^(apiVersion|kind):/m.test(document?.text ?? "")) return null;
  const read = await manifests.read(document?.text ?? "", "maps");
  const { kind, type } = isRefusal(read) ? {} : (read[0]?.content ?? {});
  if (kind !== undefined || typeof type !== "string") return null;
  return withVerb(
    offered.find(({ alsoTyped }) => alsoTyped?.applyOf === type.toLowerCase()),
    after,
  );
}
