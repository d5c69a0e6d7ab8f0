// The time limits of a command in a pod, whether it is typed or named.

import { hourMs, minuteMs } from "../time/duration.ts";

export const defaultTimeoutMs = 5 * minuteMs;
export const defaultJobTimeoutMs = hourMs;
/** Nothing can end a command in a running pod, so that is no place for long work. */
export const maxPodTimeoutMs = 30 * minuteMs;
