// Gives one piece of work a connection of its own, under the bot's own deadlines.
// The server's time limits are not enough: a statement can lift them, and a server that hangs keeps none.

import type { ConnectFailure } from "../../../core/ports/databases.ts";
import type { Passwords } from "../passwords.ts";
import type { Session, SessionOptions } from "../port.ts";
import type { Server } from "../server.ts";
import { onAbort } from "./abort.ts";
import { ConnectError, toFailure } from "./failures.ts";
import { type Login, signIn } from "./sign-in.ts";
import { Slots } from "./slots.ts";

type SignedIn = Awaited<ReturnType<typeof signIn>>;

/** Each login has its own, so that reads that hang leave room to find and cancel them. */
const slotsByLogin = new WeakMap<Passwords, Slots>();
const longSlotsByLogin = new WeakMap<Passwords, Slots>();

export async function withSession<T>(
  server: Server,
  options: SessionOptions,
  work: (session: Session) => Promise<T>,
): Promise<T | ConnectFailure> {
  const opened = await open(server, options).catch((error: unknown) => {
    if (error instanceof ConnectError) return error;
    throw error;
  });
  if (opened instanceof ConnectError) return toFailure(server.entry.name, opened);
  const { connection, slots, ...facts } = opened;
  const listeners = [
    onAbort(AbortSignal.timeout(Math.ceil(options.withinMs)), () => void connection.close("timeout")),
    onAbort(options.leave, () => void connection.leave()),
    onAbort(options.signal, () => void connection.close("aborted")),
  ];
  try {
    return await work({ ...facts, query: (text, queryOptions) => connection.query(text, queryOptions) });
  } finally {
    for (const stopListening of listeners) stopListening();
    await connection.close("aborted");
    slots.release();
  }
}

async function open(server: Server, options: SessionOptions): Promise<SignedIn & { readonly slots: Slots }> {
  if (!(options.withinMs >= 0 && options.withinMs < 2 ** 31)) throw new Error("a session needs a deadline");
  const login = findLogin(server, options);
  const byLogin = options.isLong ? longSlotsByLogin : slotsByLogin;
  const slots = byLogin.get(login.passwords) ?? new Slots();
  byLogin.set(login.passwords, slots);
  const connecting = new AbortController();
  const listeners = [AbortSignal.timeout(server.entry.connectTimeoutMs), options.signal].map((signal) =>
    onAbort(signal, () => connecting.abort()),
  );
  let hasSlot = false;
  try {
    hasSlot = await slots.take(connecting.signal);
    if (!hasSlot || connecting.signal.aborted) throw new ConnectError("busy");
    return { ...(await signIn(server, login, connecting.signal)), slots };
  } catch (error) {
    if (hasSlot) slots.release();
    throw options.signal?.aborted ? new ConnectError("aborted") : error;
  } finally {
    for (const stopListening of listeners) stopListening();
  }
}

function findLogin(server: Server, { login: kind, requestId }: SessionOptions): Login {
  if (server.withheld !== undefined) throw new ConnectError("withheld");
  const [login, passwords] = [server.entry.logins[kind], server.passwords.get(kind)];
  if (login === undefined || passwords === undefined) throw new ConnectError("no-login", kind);
  // A zero byte would start another parameter.
  const applicationName = `countersign ${requestId ?? ""}`.replace(/[^ -~]/g, "?").trim();
  return { user: login.user, passwords, applicationName };
}
