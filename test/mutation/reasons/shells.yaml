src/features/shells/recording/recorder.ts:
  'takeChunk: bytes.length === 0': The writer asks only the recorders that have queued bytes since it last asked, `#queue` ignores a count of zero, and nothing else empties the buffer.
