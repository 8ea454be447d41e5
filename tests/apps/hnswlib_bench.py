"""Serves hnswlib to the search benchmark. Takes dimensions, neighbors, tags.

A request is a line "VECTORS COMMAND [NUMBER...]", followed by that many
vectors of 32-bit floats. The reply is one line, with the labels found.
"""
import sys

import hnswlib
import numpy

DIMENSIONS, NEIGHBORS, TAGS = map(int, sys.argv[1:])
FILE = "index.bin"


def main():
    index = hnswlib.Index("cosine", DIMENSIONS)
    tagged = []
    for line in sys.stdin.buffer:
        count, command, *rest = line.decode().split()
        numbers = [int(each) for each in rest]
        data = sys.stdin.buffer.read(int(count) * DIMENSIONS * 4)
        vectors = numpy.frombuffer(data, "<f4").reshape(-1, DIMENSIONS)
        labels = []
        if command == "create":
            index.init_index(numbers[0])
            tagged = [label % TAGS == 0 for label in range(numbers[0])]
        elif command == "add":
            index.add_items(vectors)
        elif command == "unload":
            index.save_index(FILE)
            index = hnswlib.Index("cosine", DIMENSIONS)
        elif command == "load":
            index.load_index(FILE)
        else:
            admits = {"search": None, "search-tagged": tagged.__getitem__}
            effort, threads = numbers
            index.set_ef(effort)
            found, _ = index.knn_query(
                vectors, NEIGHBORS, threads, admits[command])
            labels = found.ravel().tolist()
        print(" ".join(map(str, labels)), flush=True)


main()
