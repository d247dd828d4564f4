// The first version of Boost.Process, wherever the installed Boost keeps it: up to 1.85 its headers
// lie in boost/process/ and its names in boost::process, since 1.86 in boost/process/v1/ and
// boost::process::v1. From 1.88 on boost/process.hpp and the headers beside it are the second
// version.
#pragma once

// Boost offers vfork only under older POSIX levels, although Linux always has it.
#define BOOST_POSIX_HAS_VFORK 1

#if __has_include(<boost/process/v1/child.hpp>)
#include <boost/process/v1/args.hpp>
#include <boost/process/v1/child.hpp>
#include <boost/process/v1/env.hpp>
#include <boost/process/v1/environment.hpp>
#include <boost/process/v1/exe.hpp>
#include <boost/process/v1/extend.hpp>
#include <boost/process/v1/io.hpp>
#include <boost/process/v1/pipe.hpp>
#include <boost/process/v1/posix.hpp>
#else
#include <boost/process/args.hpp>
#include <boost/process/child.hpp>
#include <boost/process/env.hpp>
#include <boost/process/environment.hpp>
#include <boost/process/exe.hpp>
#include <boost/process/extend.hpp>
#include <boost/process/io.hpp>
#include <boost/process/pipe.hpp>
#include <boost/process/posix.hpp>
#endif

namespace squall::harness::os {

// Boost defines the macro where it has the inner namespace.
#ifdef BOOST_PROCESS_V1_INLINE
namespace boost_process = ::boost::process::v1;
#else
namespace boost_process = ::boost::process;
#endif

}  // namespace squall::harness::os
