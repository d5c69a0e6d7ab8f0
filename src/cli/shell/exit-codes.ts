// The exit codes of a shell that did not exit by itself.

/** These two are rare among those of programs, and `docker exec` and `ssh` use them alike. */
export const shellExitCodes = { notOpened: 125, cut: 255 } as const;
