// Chooses the size of a fault test: reduced, as in CI, or full.

/** `npm run test:faults -- --minutes N`: under five it is the miniature. */
export const isFullSize = process.env.FAULT_SIZE === "whole";

export const sized = <T>(whole: T, miniature: T): T => (isFullSize ? whole : miniature);
