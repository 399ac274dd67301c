// Encodes a canvas as video with the browser's encoder (WebCodecs). The build prepends Mediabunny, which writes the
// container. Frames carry their own times, so encoding runs as fast as it can, also in a hidden tab.

// Resolves to an encoder of `canvas` in frames of `frameMs`, or to null if the browser has no suitable codec.
faultscopeHost.createVideoEncoder = async (canvas, frameMs) => {
  const { BufferTarget, CanvasSource, Mp4OutputFormat, Output, Quality, WebMOutputFormat } = Mediabunny;
  // A diagram changes little, so the file stays far below this rate. The allowance keeps text sharp in key frames.
  const quality = new Quality({ bitrate: 4_000_000, bitrateMode: 'variable' });
  const { width, height } = canvas;
  // Presentation software accepts only H.264 everywhere.
  const codec = await Mediabunny.getFirstEncodableVideoCodec(['avc', 'vp9', 'vp8'], {
    width,
    height,
    quality,
  });
  if (!codec) return null;
  const format = codec === 'avc' ? new Mp4OutputFormat({ fastStart: 'in-memory' }) : new WebMOutputFormat();
  const output = new Output({ format, target: new BufferTarget() });
  const source = new CanvasSource(canvas, { codec, quality, keyFrameInterval: 4 });
  const frameSeconds = frameMs / 1000;
  output.addVideoTrack(source, { frameRate: 1000 / frameMs });
  await output.start();
  let count = 0;
  return {
    // A still picture is repeated, because some editors and players mishandle a variable frame rate.
    async addFrame() {
      await source.add(count++ * frameSeconds, frameSeconds);
    },
    async finish() {
      await output.finalize();
      return new Blob([output.target.buffer], { type: format.mimeType });
    },
    async close() {
      if (output.state === 'started') await output.cancel();
    },
  };
};
