// Keeps the manifest of a dry run for its button “Request it”. A button holds little, and a manifest may hold Secrets.

import type { Person } from "../core/person.ts";
import type { Document, Origin, Reply } from "../core/ports/surface.ts";
import { refuse } from "../core/refusal.ts";
import { hourMs } from "../core/time/duration.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import type { Deps } from "./deps.ts";
import type { CommandDeps, ResolvedCommand } from "./handling.ts";
import { offeredCommand } from "./offer-request.ts";
import { refusal } from "./refused.ts";
import { hashOf, newSecret } from "./sign-in/secrets.ts";

const keptMs = hourMs;

/** The authors are kept, because none of them may approve the request. */
interface Kept {
  readonly text: string;
  readonly document: Pick<Document, "text" | "authorUserIds">;
}

/** The person is part of the id, so the token is of no use to anybody else. */
const rowOf = ({ account }: Person, token: string): string => `manifest:${hashOf(`${account.userId} ${token}`)}`;

/** Stores it encrypted, and returns the button's value. Returns null unless a person sent a manifest for themselves. */
export async function keepManifest(deps: Deps, command: ResolvedCommand): Promise<string | null> {
  const { input, person, parsed, invoked, commandContext } = command;
  const { action, invocation } = invoked;
  const key = Object.keys(action.params).find((name) => action.params[name]?.place === "document");
  const isOwn = input.isFromPerson === true && person.agent === undefined && !commandContext.isShared;
  if (!isOwn || key === undefined || input.document === null) return null;

  const { [key]: _, ...args } = invocation.args;
  const typed = { reason: parsed.reason, commandContext, dryRun: false };
  const text = offeredCommand(deps, { action, invocation: { ...invocation, args } }, typed);
  if (text === null) return null;

  const { text: manifest, authorUserIds } = input.document;
  const kept = { text: escapedText(text), document: { text: manifest, authorUserIds } } satisfies Kept;
  const token = newSecret(deps.random);
  await deps.store.transact((tx) => tx.webSessions.put(rowOf(person, token), kept, deps.clock.now() + keptMs));
  return token;
}

/** Sends the kept command as any other, so it is planned and decided anew. After a refusal, the button still works. */
export async function requestKeptManifest(
  commandDeps: CommandDeps,
  { person, origin, value }: { readonly person: Person; readonly origin: Origin; readonly value: string },
): Promise<Reply> {
  const { store, language } = commandDeps.deps;
  const row = rowOf(person, value);
  const kept = (await store.webSessions.get(row)) as Kept | null;
  if (kept === null) return refusal(notKept);

  const reply = await language.handle(commandDeps, { origin: { ...origin, threadTs: null }, ...kept });
  if (reply.kind === "message" && reply.request !== undefined) await store.transact((tx) => tx.webSessions.remove(row));
  return reply;
}

const notKept = refuse(
  "not-confirmed",
  "This button was already used, is over an hour old, or belongs to somebody else's dry run.",
  "If you still want the change, send the manifest again.",
);
