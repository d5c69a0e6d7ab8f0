// Sends one command to a resource's operator for an approved request, with the effect's key as the message id.
import { at, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { BrokerFailure } from "../../core/ports/broker.ts";
import type { Effect, EffectKey, SendOutcome } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { type Action, type Command, commandLifeMs, type Declared, protocol } from "../../operator-kit/protocol.ts";
import type { Connected } from "../system/over-nats.ts";
import { natsTitle, toRefusal } from "./broker-refusals.ts";
import { operatorDigest } from "./operator-effect.ts";
import { fetchResourceState, type Server } from "./queries.ts";
import { changeRegistry, type Registry, readRegistry } from "./registry.ts";
import { requireServer } from "./resources.ts";
import { watchCommand } from "./watch.ts";

/** Flattens a resource for the card: one line for each field of the spec. */
export function flattenResource({ spec, ...declared }: Declared): JsonObject {
  return { ...Object.fromEntries(Object.entries(spec).map(([key, value]) => [`spec.${key}`, value])), ...declared };
}

function parseDeclared(lines: JsonObject): Declared {
  const spec = Object.entries(lines).flatMap(([key, value]) =>
    key.startsWith("spec.") ? [[key.slice(5), value]] : [],
  );
  return {
    version: textAt(lines, "version"),
    owner: textAt(lines, "owner"),
    description: textAt(lines, "description"),
    tags: listAt(lines, "tags").map((tag: Json) => textAt(tag)),
    spec: Object.fromEntries(spec),
  };
}

/** Enough of the digest to tell registrations apart, and short enough for a card. */
export const registrationId = ({ operator }: Server): string => operatorDigest(operator).slice(7, 39);

export function resourceEffect(
  connected: Connected,
  change: EffectChange,
  { action, key }: { action: Action; key: EffectKey },
): Effect {
  const { on: id, input, before } = change;
  const [workspace = "", name = ""] = id.split("/");
  const command: Omit<Command, "expiresAt"> = {
    protocol,
    operator: textAt(input, "operator"),
    type: textAt(input, "type"),
    workspace,
    name,
    action,
    key,
    after: textAt(before, "last command"),
    ...(action === "apply" && { resource: parseDeclared(input) }),
    ...(at(input, "force") === true && { force: true }),
  };
  const findServer = (registry: Registry) => requireServer(registry, command.operator, command.type);
  async function state() {
    const registry = await readRegistry(connected);
    const server = isRefusal(registry) ? registry : findServer(registry);
    return isRefusal(server) ? server : fetchResourceState(connected, server, command);
  }
  /** When the resource becomes a dependent, the operator must be the approved one, and no other may own the name. */
  function claim(registry: Registry): Registry | Refusal {
    const server = findServer(registry);
    if (isRefusal(server)) return server;
    const [operator = command.operator, type = command.type] = registry.claims[id] ?? [];
    if (
      registrationId(server) !== textAt(before, "registration") ||
      operator !== command.operator ||
      type !== command.type
    )
      return refuse("plan-drifted", `The operator of ${id} changed after the approval.`, "List: `/ops operator get`");
    return { ...registry, claims: { ...registry.claims, [id]: [operator, type, key] } };
  }
  /** Restores the claim only if no later command has claimed the name. */
  const restoreClaim = (earlier: Registry["claims"][string] | undefined) =>
    changeRegistry(connected, (registry) => {
      const { [id]: current, ...others } = registry.claims;
      return current?.[2] !== key ? registry : { ...registry, claims: earlier ? { ...others, [id]: earlier } : others };
    });
  async function send(_deadlineMs: number, now: number): Promise<SendOutcome> {
    const claimed = await changeRegistry(connected, claim);
    if (isRefusal(claimed)) return { kind: "refused", refusal: claimed };
    if (claimed.kind === "unknown") return claimed;
    const server = findServer(claimed.before);
    if (isRefusal(server)) return { kind: "refused", refusal: server };
    const { stream, command: subject } = server.type;
    try {
      await connected.broker.publish(
        { stream, subject },
        key,
        JSON.stringify({ ...command, expiresAt: now + commandLifeMs }),
      );
      return { kind: "done", says: `The command is stored in the stream ${stream}.` };
    } catch (error) {
      if (!(error instanceof BrokerFailure)) throw error;
      const refusal = toRefusal(natsTitle(connected), error);
      const earlier = claimed.before.claims[id];
      // An earlier attempt of this very command may still wait in the stream.
      if (error.kind === "unanswered" || earlier?.[2] === key) return { kind: "unknown", says: refusal.message };
      await restoreClaim(earlier);
      return { kind: "refused", refusal };
    }
  }
  return {
    // The stream drops a repeat within its window, and the operator refuses it at any time.
    retry: "if-undone",
    async readState() {
      const current = await state();
      if (isRefusal(current)) return current;
      if (current.commands.some((entry) => entry.key === key)) return "done";
      return current.generation === command.after ? "undone" : "other";
    },
    send,
    follow: watchCommand(command, { state, release: () => restoreClaim(undefined) }),
  };
}
