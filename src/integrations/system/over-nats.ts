// Defines an outside system that is reached over NATS instead of HTTPS.

import type { Broker } from "../../core/ports/broker.ts";
import type { Params } from "../../core/verbs/params.ts";
import { defineChangeVerb, type SystemChange } from "./change.ts";
import type { DatabaseSystem } from "./database.ts";
import type { AnySystem, SystemDefinition } from "./define.ts";
import { defineReadVerb, type SystemRead } from "./read.ts";

export interface Connected {
  readonly broker: Broker;
  /** For people: "Operators production". */
  readonly title: string;
}

export interface NatsSystem extends Omit<AnySystem, "open"> {
  /** Makes no call. `closeSystems` closes the broker. */
  openOverNats(connected: Connected): unknown;
}

/** An entry in the list of systems. */
export type ListedSystem = AnySystem | NatsSystem | DatabaseSystem;

export const isOverNats = (system: object): system is NatsSystem => "openOverNats" in system;
export const isOverHttps = (system: ListedSystem): system is AnySystem => "open" in system;

interface Definition<Port>
  extends Pick<SystemDefinition<Port, undefined>, "name" | "title" | "examine" | "effects" | "resources"> {
  readonly openOverNats: (connected: Connected) => Port;
}

export function defineNatsSystem<Port>(system: Definition<Port>) {
  return {
    ...system,
    read: <P extends Params, F>(verb: SystemRead<Port, P, F>) => defineReadVerb(system, verb),
    change: <P extends Params, F>(verb: SystemChange<Port, P, F>) => defineChangeVerb(system, verb),
  };
}
