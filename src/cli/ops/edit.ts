// `edit`: fetches an object through the bot, opens it in the person's editor, and makes a request of what changed.

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import type { SpelledPatch } from "../../commands/cluster/patches/between.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { LocalContext } from "../../core/ports/terminal.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import { shellWord } from "../output.ts";
import { readDocuments, targetOf } from "./documents.ts";
import { patchOfEdit } from "./edit-patch.ts";
import { checkKeepsOtherKeys, secretManifest } from "./edit-secret.ts";
import { editFile, header } from "./editor.ts";
import type { Outcome } from "./outcome.ts";
import type { Prepared } from "./prepare.ts";
import { firstCall, refusedOutcome, type Session } from "./session.ts";
import { otherFlags, type ToolLine } from "./tool-line.ts";

const placeFlags = ["n", "namespace", "context", "cluster"];
const patchFlags = ["via", "undo-if-worse"];

export async function prepareEdit(
  session: Session,
  line: ToolLine,
  context: LocalContext | null,
): Promise<Prepared | Outcome | Refusal> {
  const names = line.words.slice(1);
  if (names.length === 0 || otherFlags(line, ...placeFlags, ...patchFlags).length + line.tail.length > 0)
    return refuse(
      "bad-argument",
      "edit takes KIND/NAME, and only -n, --context, --via and --undo-if-worse.",
      "Example: countersign ops edit deployment/checkout -n shop",
    );

  const query = { words: [...names, ...otherFlags(line, ...patchFlags)], context };
  const { answer } = await session.call("countersign/object", query, firstCall(session));
  if (answer.kind !== "object") return refusedOutcome(answer);
  for (const note of answer.notes) session.screen.note(note);

  // The request's target is the object that was shown, whatever the editor saves.
  const shown = normalizeObject(answer.object);
  const text =
    header() + stringify(shown, { version: "1.1", lineWidth: 0, indentSeq: false, aliasDuplicateObjects: false });
  const original = readObject(text);
  if (isRefusal(original)) return original;

  const folder = await mkdtemp(join(session.terminal.env.TMPDIR || tmpdir(), "countersign-edit-"));
  const file = join(folder, `${textAt(shown, "metadata", "name").replaceAll(/\W/g, "-").slice(0, 100)}.yaml`);
  await writeFile(file, text, { mode: 0o600 });
  const editing = { original, text, folder, file, cluster: answer.cluster, flags: otherFlags(line, ...placeFlags) };
  return editObject(session, editing);
}

interface Editing {
  readonly original: JsonObject;
  readonly text: string;
  readonly folder: string;
  readonly file: string;
  readonly cluster: string;
  /** They go to the verb. */
  readonly flags: readonly string[];
}

async function editObject(session: Session, editing: Editing): Promise<Prepared | Outcome> {
  const { original, text, folder, file, cluster } = editing;
  const remove = () => rm(folder, { recursive: true, force: true });
  const kept = `Your changes are kept in ${file}`;

  const change = await editFile(file, session.terminal, (saved) => readChange(original, saved));
  const refusal =
    !isRefusal(change) && change?.kind === "secret" ? await checkKeepsOtherKeys(session, cluster, change) : null;
  const stopped = isRefusal(change) ? refusedOutcome(change) : refusal;
  const hasWork = stopped !== null && (await readFile(file, "utf8").catch(() => text)) !== text;
  if (stopped !== null && hasWork) return { ...stopped, hint: [stopped.hint, kept].filter(Boolean).join("\n") };

  if (change === null || isRefusal(change) || stopped !== null) {
    await remove();
    return stopped ?? { kind: "unchanged", message: "Nothing was changed, so nothing was requested." };
  }

  const { words, fileFlag, body } = toRequest(editing, change);
  const afterSend: Prepared["afterSend"] = async (result) => {
    if (result === "taken") return remove().then(() => null);

    const saved = join(folder, "change.json");
    await writeFile(saved, body, { mode: 0o600 });
    return `${kept}\nTo send them again: countersign ops ${[...words, fileFlag, saved].map(shellWord).join(" ")} because REASON`;
  };
  if (change.kind === "secret") return { words, manifest: body, context: null, afterSend };
  return { words: [...words, "--patch", body], manifest: null, context: null, afterSend };
}

type Change =
  | { readonly kind: "patch"; readonly patch: SpelledPatch }
  | { readonly kind: "secret"; readonly manifest: string; readonly keys: readonly string[] };

function toRequest({ original, cluster, flags }: Editing, change: Change) {
  if (change.kind === "secret")
    return {
      words: ["apply", "--cluster", cluster, "--force-conflicts", ...flags],
      fileFlag: "-f",
      body: change.manifest,
    };

  const { type, body } = change.patch;
  const words = ["patch", `${cluster}:${targetOf(original)}`, "--type", type, ...flags];
  return { words, fileFlag: "--patch-file", body: JSON.stringify(body) };
}

function readObject(text: string): JsonObject | Refusal {
  const documents = readDocuments({ name: "The edited object", text }, "maps");
  if (isRefusal(documents)) return documents;

  const [only, other] = documents;
  return only !== undefined && other === undefined ? only : refuse("bad-value", "The file must hold one object.", "");
}

/** Returns null if nothing changed. As with kubectl, an emptied file stops the edit. */
function readChange(original: JsonObject, saved: string): Change | Refusal | null {
  if (!/^[ \t]*[^\s#]/m.test(saved)) return null;

  const edited = readObject(saved);
  if (isRefusal(edited)) return edited;
  if (targetOf(edited) !== targetOf(original) || edited.apiVersion !== original.apiVersion)
    return refuse("bad-value", "An edit can't change apiVersion, kind, name or namespace.", "Put them back.");

  const patch = patchOfEdit(original, edited);
  if (isRefusal(patch)) return patch;
  if (patch.edits.length === 0) return null;
  return secretManifest(original, edited) ?? { kind: "patch", patch };
}
