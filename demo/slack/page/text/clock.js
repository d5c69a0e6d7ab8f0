// The page's clock. As in Slack, times are in the zone of the person's profile, which plots use too.

/** @type {string | undefined} */
let timeZone;

/** @param {string | undefined} zone */
export function useTimeZone(zone) {
  timeZone = zone;
}

export const clock = () => ({ nowMs: Date.now(), ...(timeZone === undefined ? {} : { timeZone }) });
