// Turns a failed NATS call into a refusal that names the operator or server that could not be reached.

import { BrokerFailure } from "../../core/ports/broker.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";

export function refuseOnBrokerFailure<T>(target: string, call: Promise<T>): Promise<T | Refusal> {
  return call.catch((error: unknown) => {
    if (error instanceof BrokerFailure) return toRefusal(target, error);
    throw error;
  });
}

export function toRefusal(target: string, { kind, message }: BrokerFailure): Refusal {
  if (kind === "refused")
    return refuse("target-refuses", `${target} says no: ${oneLine(message, 300)}.`, "Ask whoever runs it.");
  return unreachable(target, message);
}

export function unreachable(target: string, why: string): Refusal {
  const hint = "Check that it is running, then try again.";
  return refuse("target-unreachable", `${target} can't be asked: ${oneLine(why, 300)}.`, hint);
}

export const natsTitle = ({ title }: { readonly title: string }): string => `The NATS server of ${title}`;
