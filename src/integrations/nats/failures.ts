// Maps the errors of the NATS client to `BrokerFailure`. Codes: nats-server's server/errors.json.
import { JetStreamApiError } from "@nats-io/jetstream";
import { BrokerFailure } from "../../core/ports/broker.ts";
import { errorMessage } from "../../core/text/error-message.ts";

export const codes = { noStream: 10059, wrongRevision: 10071, wrongRevisionInFlight: 10164 } as const;

/** The cluster has no leader, or is still storing the same message: it may yet be stored. */
const undecided: readonly number[] = [10008, 10158];

export const hasCode = (error: unknown, ...some: readonly number[]): boolean =>
  error instanceof JetStreamApiError && some.includes(error.code);

export function failureOf(error: unknown): BrokerFailure {
  if (error instanceof BrokerFailure) return error;
  const said = errorMessage(error);
  if (/permissions violation/i.test(said)) return new BrokerFailure("refused", `the user lacks a permission (${said})`);
  if (/maximum (messages|bytes) exceeded/.test(said)) return new BrokerFailure("refused", "the stream is full");
  if (/max_payload/.test(said)) return new BrokerFailure("refused", "the message is too large");
  // The client says this for every subject that no stream takes.
  if (/jetstream is not enabled/i.test(said))
    return new BrokerFailure("refused", "no stream takes the subject, or JetStream is off");
  if (/no responders/i.test(said)) return new BrokerFailure("nobody-listens", "nobody listens on its subject");
  if (error instanceof JetStreamApiError && !hasCode(error, ...undecided)) return new BrokerFailure("refused", said);
  return new BrokerFailure("unanswered", `no answer (${said})`);
}

/** Runs `work` with a timeout, also for calls on which the client would wait forever. */
export async function within<T>(ms: number, work: () => Promise<T>): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new BrokerFailure("unanswered", "no answer (timeout)")), ms);
  try {
    return await Promise.race([work(), late.promise]);
  } catch (error) {
    throw failureOf(error);
  } finally {
    clearTimeout(timer);
  }
}
