"""The demo's cameras: one RTSP server that shows, for each name, water at night and the
wall clock in the time zone of `TZ`. A camera that nobody pulls draws nothing.

    river.py [--port 0] [--user viewer --password water] [--h265 NAME] [--drone URL] NAME…

Serves H.264 at rtsp://ADDRESS:PORT/NAME; `scenery.py` chooses the scene by the name. The camera
of `--h265` sends that, with the rush of water as AAC. A drone pushes to the RTMP address of `--drone`.
Prints JSON lines on standard output:
    {"event": "ready", "port": 41234}          the port is bound
    {"event": "playing", "name": "R3-gauge"}   a client is being served
Ends with standard input (unless `--keep`), or by SIGTERM.
"""

import argparse
import sys
import threading
import time
from functools import cached_property

# Importing the neighbours must leave no files in the folder of a package.
sys.dont_write_bytecode = True

from camera import Gst, GstApp, GstRtspServer, guarded, say, serve  # noqa: E402
from camera import forbid_seeking, h265, microphone  # noqa: E402
from scenery import HEIGHT, WIDTH, Scene  # noqa: E402

FPS = 5
FRAMES = (
    "appsrc name=frames is-live=true do-timestamp=true format=time min-latency=0 "
    f"caps=video/x-raw,format=RGB,width={WIDTH},height={HEIGHT},framerate={FPS}/1 "
    "! videoconvert ! video/x-raw,format=I420"
)
# A key frame each second lets a second client begin without asking for one.
H264 = (
    "x264enc tune=zerolatency speed-preset=superfast threads=1 "
    f"key-int-max={FPS} pass=qual quantizer=23 bitrate=400 "
    "! video/x-h264,profile=constrained-baseline,stream-format=byte-stream"
)


class RiverCamera:
    """One stream. Its clients share a pipeline, which ends when the last of them leaves."""

    def __init__(self, name: str, is_h265: bool = False) -> None:
        self.name = name
        self.factory = GstRtspServer.RTSPMediaFactory()
        coded = h265(FPS, 300) if is_h265 else f"{H264} ! rtph264pay"
        sound = microphone("aac", "pink-noise") if is_h265 else ""
        self.factory.set_launch(f"( {FRAMES} ! {coded} name=pay0 pt=96 mtu=1200 {sound} )")
        self.factory.set_shared(True)
        self.factory.connect("media-configure", self.configured)
        self.factory.connect("media-configure", forbid_seeking)

    @cached_property
    def scene(self) -> Scene:
        return Scene(self.name)

    def configured(self, _factory: object, media: GstRtspServer.RTSPMedia) -> None:
        media.get_element().get_by_name("frames").connect("need-data", self.push)

    def push(self, source: GstApp.AppSrc, _length: int) -> None:
        """Runs on the pipeline's own thread, and paces it so that each second begins a frame."""
        time.sleep((1 - time.time() * FPS % 1) / FPS)
        source.emit("push-buffer", Gst.Buffer.new_wrapped(self.scene.frame(time.time())))


def fly(url: str) -> None:
    """Pushes for ever, and calls again whenever the node is not there."""
    camera = RiverCamera("river-drone")
    while True:
        sink = f"h264parse ! flvmux streamable=true ! rtmp2sink sync=false location={url}"
        pipeline = Gst.parse_launch(f"{FRAMES} ! {H264} ! {sink}")
        pipeline.get_by_name("frames").connect("need-data", camera.push)
        pipeline.set_state(Gst.State.PLAYING)
        pipeline.get_bus().timed_pop_filtered(Gst.CLOCK_TIME_NONE, Gst.MessageType.ERROR)
        pipeline.set_state(Gst.State.NULL)
        time.sleep(3)


def played(_client: object, context: GstRtspServer.RTSPContext) -> None:
    say("playing", name=context.uri.abspath.strip("/"))


def read() -> argparse.Namespace:
    parser = argparse.ArgumentParser()
    parser.add_argument("--port", type=int, default=0)
    parser.add_argument("--address", default="127.0.0.1")
    parser.add_argument("--user")
    parser.add_argument("--password", default="")
    parser.add_argument("--digest", action="store_true")
    parser.add_argument("--keep", action="store_true", help="outlive standard input")
    parser.add_argument("--h265", metavar="NAME")
    parser.add_argument("--drone", metavar="URL")
    parser.add_argument("names", nargs="+", metavar="NAME")
    return parser.parse_args()


def main() -> None:
    settings = read()
    Gst.init(None)
    server = GstRtspServer.RTSPServer()
    for name in settings.names:
        factory = RiverCamera(name, name == settings.h265).factory
        if settings.user:
            guarded(server, factory, settings)
        server.get_mount_points().add_factory(f"/{name}", factory)
    server.connect("client-connected", lambda _, client: client.connect("play-request", played))
    if settings.drone:
        threading.Thread(target=fly, args=[settings.drone], daemon=True).start()
    serve(server, settings)


if __name__ == "__main__":
    main()
